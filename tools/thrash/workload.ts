/** The clients that use Ceph's libraries. Each checks its reads against a model, and exits at a wrong one. */
import { type ChildProcess, execFile } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import * as t from 'io-ts'
import { expectDefined } from '#base/assert.ts'
import type { Cluster } from './cluster.ts'
import { ERASURE_POOL } from './layout.ts'
import { askSocket } from './observe.ts'
import { radosTestCommand } from './rados-test.ts'
import { WAIT_MS, waitFor } from './wait.ts'

export interface Workload {
  readonly name: string
  /** Describes each operation in progress. The text stays the same until that operation completes. */
  readonly pending: () => Promise<readonly string[]>
  readonly completed: () => number
}

/** Replies are delayed, so that the clients always have requests in flight without using all CPU time. */
const DELAY = '--ms-inject-delay-type=osd --ms-inject-delay-probability=1 --ms-inject-delay-max=0.8'

/** Enough for each PG to have some. */
const COLD_OBJECTS = 64

const OPERATION_WEIGHTS = {
  read: 100,
  write: 60,
  append: 20,
  delete: 15,
  snap_create: 3,
  snap_remove: 3,
  rollback: 5,
}

const ObjecterRequests = t.type({
  ops: t.array(t.type({ tid: t.number, object_id: t.string })),
  pool_ops: t.array(t.type({ tid: t.number })),
})

const countCompleted = ({ stdout }: ChildProcess): (() => number) => {
  let count = 0
  createInterface(expectDefined(stdout ?? undefined, 'a pipe')).on('line', (line) => {
    if (line.includes(': done')) count += 1
  })
  return () => count
}

/** The requests that librados waits for. One may hang while the others complete, so the count of operations would not show it. */
const requestsOf = async (cluster: Cluster, name: string): Promise<readonly string[]> => {
  const requests: string[] = []
  await waitFor(`the admin socket of ${name}`, async () => {
    // The program has two sockets, and only one is that of librados.
    for (const file of readdirSync(cluster.quorum.directory)) {
      if (!file.startsWith(name) || !file.endsWith('.asok')) continue
      const reply = await askSocket(cluster, file, 'objecter_requests', ObjecterRequests)
      if (reply === undefined) continue
      requests.push(...reply.ops.map(({ tid, object_id }) => `request ${tid} for object ${object_id}`))
      requests.push(...reply.pool_ops.map(({ tid }) => `pool operation ${tid}`))
      return true
    }
    return false
  })
  return requests
}

export const startObjectWorkload = (cluster: Cluster, pool: string): Workload => {
  const name = `rados-${pool}`
  const { conf, directory } = cluster.quorum
  const variables = [
    `CEPH_CONF=${conf}`,
    `CEPH_ARGS=${DELAY} --admin-socket=${join(directory, name)}.$cctid.asok`,
  ]
  const args = [
    ...['--pool', pool, '--max-ops', '1000000000', '--objects', '16', '--max-in-flight', '4'],
    ...['--size', '40000', '--min-stride-size', '8000', '--max-stride-size', '16000'],
    ...(pool === ERASURE_POOL ? ['--no-omap', '--no-sparse'] : []),
    ...Object.entries(OPERATION_WEIGHTS).flatMap(([op, weight]) => ['--op', op, String(weight)]),
  ]
  const completed = countCompleted(cluster.processes.start(name, radosTestCommand(variables, args)))
  return {
    name,
    completed,
    pending: async () => [`operation ${completed()}`, ...(await requestsOf(cluster, name))],
  }
}

export const startFileWorkload = ({ release, quorum, processes }: Cluster, seed: number): Workload => {
  const name = 'cephfs'
  const args = [join(import.meta.dirname, 'file-writer.py'), quorum.conf, String(seed)]
  const completed = countCompleted(processes.start(name, release.programs('/usr/bin/python3', args)))
  return { name, completed, pending: () => Promise.resolve([`step ${completed()}`]) }
}

/** Writes objects to `pools` that no client changes. The result reads all of them, and rejects if one is wrong or hangs. */
export const writeColdData = async (
  { release, quorum }: Cluster,
  pools: readonly string[],
): Promise<() => Promise<unknown>> => {
  const bench = (...args: readonly string[]) => {
    const common = ['-c', quorum.conf, '--run-name', 'cold', 'bench', String(WAIT_MS)]
    const commands = pools.map((pool) => release.programs('rados', ['--pool', pool, ...common, ...args]))
    return Promise.all(commands.map((command) => promisify(execFile)(...command, { timeout: WAIT_MS })))
  }
  await bench('write', '-b', '8192', '--max-objects', String(COLD_OBJECTS), '--no-cleanup')
  return () => bench('seq')
}
