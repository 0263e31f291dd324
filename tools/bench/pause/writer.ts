/** The application whose pauses are measured: a client of librados or libcephfs. */
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import * as t from 'io-ts'
import { expectDefined } from '#base/assert.ts'
import type { Cluster } from '#tools/thrash/cluster.ts'
import { decode } from '#tools/thrash/observe.ts'
import { WAIT_MS } from '#tools/thrash/wait.ts'

export const WRITER = 'client.writer'

/** On the wall clock, like the cluster log. */
export interface Write {
  readonly beganMs: number
  readonly endedMs: number
}

const Placement = t.type({ objname: t.string, pgid: t.string, acting_primary: t.number })
type Placement = t.TypeOf<typeof Placement>

/** One object in each PG of the first pool. */
export const objectPerPg = async ({ client, layout }: Cluster): Promise<readonly Placement[]> => {
  const byPg = new Map<string, Placement>()
  for (let i = 0; byPg.size < expectDefined(layout.pgs, 'a number of PGs'); i++) {
    const reply = await client.command('osd map', {
      pool: layout.pools[0],
      object: `object${i}`,
      format: 'json',
    })
    const placement = decode(Placement, JSON.parse(reply))
    byPg.set(placement.pgid, placement)
  }
  return [...byPg.values()]
}

/** Returns a function that writes once: to all of `objects`, or to CephFS if there are none. */
export const startWriter = (
  { release, quorum, processes, layout }: Cluster,
  objects: readonly string[],
): (() => Promise<Write>) => {
  const keyring = join(quorum.directory, `${WRITER}.keyring`)
  quorum.ok([
    'auth',
    'get-or-create',
    WRITER,
    'mon',
    'allow r',
    'osd',
    'allow rw',
    'mds',
    'allow rw',
    '-o',
    keyring,
  ])
  const args = [
    join(import.meta.dirname, 'writer.py'),
    quorum.conf,
    keyring,
    ...(objects.length === 0 ? [] : [layout.pools[0], ...objects]),
  ]
  const { stdin, stdout } = processes.start(WRITER, release.programs('/usr/bin/python3', args))
  const lines = createInterface(expectDefined(stdout ?? undefined, 'a pipe'))
  return async () => {
    stdin?.write('\n')
    const line = String(await once(lines, 'line', { signal: AbortSignal.timeout(WAIT_MS) }))
    const [beganMs = NaN, endedMs = NaN] = line.split(' ').map(Number)
    return { beganMs, endedMs }
  }
}
