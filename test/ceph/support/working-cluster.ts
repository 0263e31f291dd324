/** Three OSDs, a manager, a metadata server with a file system, and clients that write all the time: the cluster for tests of disasters. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { DAEMON_SETTINGS, type DaemonKind, Daemons, until } from '#tools/harness/real/daemons.ts'
import type { QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'

export const WORKING_SETTINGS: readonly string[] = [
  ...DAEMON_SETTINGS,
  'osd pool default size = 2',
  'osd pool default pg autoscale mode = off',
  // Otherwise a daemon that has lost its monitors tries again only every 30 s.
  'mon client hunt interval max multiple = 1',
]

export const OSDS = ['0', '1', '2']
const OTHERS: readonly (readonly [DaemonKind, string])[] = [
  ['mgr', 'x'],
  ['mds', 'x'],
]

export const startDaemons = async (cluster: QuorumCluster): Promise<Daemons> => {
  const daemons = new Daemons(cluster)
  for (const id of OSDS) {
    daemons.makeOsd(id)
    daemons.start('osd', id)
  }
  for (const [kind, id] of OTHERS) {
    daemons.make(kind, id)
    daemons.start(kind, id)
  }
  for (const pool of ['data', 'home.meta', 'home.data']) cluster.ok(['osd', 'pool', 'create', pool, '4'])
  cluster.ok(['fs', 'new', 'home', 'home.meta', 'home.data'])
  const status = (): string => cluster.ok(['status'])
  const isWorking = (text: string): boolean =>
    [/osd: 3 osds: 3 up/, /mgr: x\(active, since/, /mds: 1\/1 daemons up/].every((line) => line.test(text))
  await until('all daemons up', () => isWorking(status()), status, 180_000).catch((error: unknown) => {
    daemons.stop()
    throw error
  })
  return daemons
}

/** The addresses of all daemons: each start of a daemon has another nonce. */
export const instancesOf = (cluster: QuorumCluster): readonly string[] =>
  [
    ['osd', 'dump'],
    ['mgr', 'dump'],
    ['fs', 'dump'],
  ].map((command) => {
    const text = cluster.ok([...command, '-f', 'json'])
    const found = [...text.matchAll(/"(?:public_addr|active_addr|addr)":"([^"]+\/\d+)"/g)]
    assert.notEqual(found.length, 0, text)
    return found.map(([, addr]) => addr).join()
  })

const Written = t.type({
  counts: t.type({ objects: t.number, files: t.number }),
  wrong: t.array(t.string),
  failures: t.array(t.string),
})

export interface Writers {
  /** Lets each write once more, and checks that new clients read all that was acknowledged. */
  readonly finish: () => Promise<void>
  readonly kill: () => void
}

export const startWriters = async ({ conf }: QuorumCluster): Promise<Writers> => {
  const child = spawn('/usr/bin/python3', [join(import.meta.dirname, 'steady-writer.py'), conf, 'data'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const lines: AsyncIterator<string, undefined> = createInterface(child.stdout)[Symbol.asyncIterator]()
  assert.equal((await lines.next()).value, 'writing')
  return {
    kill: () => void child.kill('SIGKILL'),
    finish: async () => {
      child.stdin.end('\n')
      const { value = '"the writers have exited without a report"' } = await lines.next()
      const written = Written.decode(JSON.parse(value))
      assert.ok(E.isRight(written), value)
      const { counts, wrong, failures } = written.right
      assert.deepEqual({ wrong, failures }, { wrong: [], failures: [] })
      assert.ok(counts.objects > 1 && counts.files > 1, value)
    },
  }
}
