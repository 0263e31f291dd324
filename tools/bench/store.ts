/**
 * `make bench ARGS="--rows store"`: compares one of our monitors with a real ceph-mon, both with a large store, in one run.
 *
 *   node tools/bench/store.ts [--only ours|real] [--gigabytes N]
 *
 * The store has config-keys of 60 kB, N GB of them (1 by default). Values that are not in the monitor's cache may still
 * be in the system's page cache.
 */
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import {
  type Implementation,
  makeQuorum,
  type QuorumCluster,
  waitForQuorum,
} from '../harness/real/quorum-cluster.ts'
import { right } from '../harness/store/right.ts'
import { cpuWhenQuiet } from './daily/cpu-time.ts'
import { leaveFigures } from './figures.ts'
import { IMPLEMENTATIONS, pidOf, printTable, residentOf, TITLES } from './report.ts'
import { exitOnProblem, onlyProblem } from './selection.ts'

const Latencies = t.type({ p50Ms: t.number, p99Ms: t.number, maxMs: t.number })
const Load = t.type({ perSecond: t.number, p50Ms: t.number, p99Ms: t.number, failures: t.number })

const FIRST_PORT = 22_350
const VALUE_BYTES = 60_000
/** The format of the keys, as in get-all.py. */
const PREFIX = 'cold/'
const KEY_DIGITS = 7
const KEYS_PER_COMMIT = 20
/** How long the copy of one GB may take. */
const SYNC_MS_MAX = 300_000
const POLL_MS = 10
/** A scrub logs each part, but not its end. */
const SCRUB_SILENCE_MS = 3000

// A new monitor copies the whole store when the first versions of Paxos are deleted, which happens after 255 writes.
const SETTINGS = ['paxos min = 5', 'paxos max join drift = 4']
const WRITE_SECONDS = 5

const { values: options } = parseArgs({
  options: { only: { type: 'string' }, gigabytes: { type: 'string', default: '1' } },
})
const keyCount = Math.ceil((Number(options.gigabytes) * 1e9) / VALUE_BYTES)

/**
 * With keys in byte order, RocksDB moves whole tables to lower levels. In another order it would rewrite each several
 * times.
 */
const keyOf = (n: number): string => `${PREFIX}${String(n).padStart(KEY_DIGITS, '0')}`

const fill = async (cluster: QuorumCluster): Promise<void> => {
  const kv = await right(openKv(join(cluster.dataDirectory('a'), 'store.db'), { create: false }))
  for (let first = 0; first < keyCount; first += KEYS_PER_COMMIT) {
    const count = Math.min(KEYS_PER_COMMIT, keyCount - first)
    const ops = Array.from({ length: count }, (_, i) =>
      put('mon_config_key', keyOf(first + i), randomBytes(VALUE_BYTES)),
    )
    await right(kv.commit(transactionOf(ops), { sync: false }))
  }
  await right(kv.compact)
  await right(kv.close)
}

const isLeader = async (cluster: QuorumCluster): Promise<boolean> => {
  const reply = await queryAdminSocket(cluster.adminSocket('a'), { prefix: 'mon_status' })()
  return E.isRight(reply) && reply.right.includes('"state": "leader"')
}

/** Starts the monitor; returns the time until it leads. */
const startMs = async (cluster: QuorumCluster): Promise<number> => {
  const began = performance.now()
  cluster.start('a')
  while (!(await isLeader(cluster))) await sleep(POLL_MS)
  return performance.now() - began
}

const checkCopy = async (cluster: QuorumCluster): Promise<void> => {
  cluster.kill('b', 'SIGTERM')
  const kv = await right(openKv(join(cluster.dataDirectory('b'), 'store.db'), { create: false }))
  const count = [...StoreView.over(kv.disk).keys('mon_config_key', PREFIX)].length
  await right(kv.close)
  if (count !== keyCount) throw new Error(`the copy has ${count} of ${keyCount} keys`)
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`

const getAll = (cluster: QuorumCluster): string => {
  const script = join(import.meta.dirname, 'get-all.py')
  const args = [script, cluster.conf, String(keyCount), String(VALUE_BYTES)]
  const latencies = Latencies.decode(JSON.parse(execFileSync('/usr/bin/python3', args, { encoding: 'utf8' })))
  if (E.isLeft(latencies)) throw new Error('get-all.py printed something else')
  const { p50Ms, p99Ms, maxMs } = latencies.right
  return `p50 ${p50Ms.toFixed(1)} ms, p99 ${p99Ms.toFixed(1)} ms, at most ${maxMs.toFixed(0)} ms`
}

/** One client writes small values. */
const writes = (cluster: QuorumCluster): string => {
  const args = [join(import.meta.dirname, 'load.py'), cluster.conf, 'write', String(WRITE_SECONDS), '1']
  const load = Load.decode(JSON.parse(execFileSync('/usr/bin/python3', args, { encoding: 'utf8' })))
  if (E.isLeft(load) || load.right.failures > 0) throw new Error(`writes: ${JSON.stringify(load)}`)
  const { perSecond, p50Ms, p99Ms } = load.right
  return `${perSecond.toFixed(0)}/s, p50 ${p50Ms.toFixed(1)} ms, p99 ${p99Ms.toFixed(1)} ms`
}

/** Adds a second monitor with an empty store; returns the time until both are in the quorum. */
const syncMs = async (cluster: QuorumCluster, implementation: Implementation): Promise<number> => {
  cluster.makeFurther('b', implementation)
  const [program, args] = cluster.program('b')
  const began = performance.now()
  execFileSync(program, [...args, '--public-addr', `v2:${cluster.addressOf('b')}`], { stdio: 'ignore' })
  await waitForQuorum(cluster, ['a', 'b'], SYNC_MS_MAX * Math.max(1, Number(options.gigabytes)))
  return performance.now() - began
}

const cpuMs = async (cluster: QuorumCluster, names = ['a', 'b']): Promise<number> => {
  const times = await Promise.all(names.map((name) => cpuWhenQuiet(pidOf(cluster, name))))
  return times.reduce((sum, { ms }) => sum + ms, 0)
}

const scrubCpuMs = async (cluster: QuorumCluster): Promise<number> => {
  const parts = (): number =>
    readFileSync(join(cluster.directory, 'ceph.log'), 'utf8').split('scrub ok on').length - 1
  const before = await cpuMs(cluster)
  cluster.ok(['mon', 'scrub'])
  for (let seen = -1; seen !== parts();) {
    seen = parts()
    await sleep(SCRUB_SILENCE_MS)
  }
  if (parts() === 0) throw new Error('the scrub has logged no result')
  return (await cpuMs(cluster)) - before
}

exitOnProblem(onlyProblem(options.only, IMPLEMENTATIONS))

const measure = async (implementation: Implementation, port: number): Promise<readonly string[]> => {
  const say = (text: string): void => void process.stderr.write(`${implementation}: ${text}\n`)
  const results: string[] = []
  const result = (text: string): void => {
    say(text)
    results.push(text)
  }
  const cluster = makeQuorum(port, [implementation], SETTINGS)
  try {
    say('make the store')
    result(`${seconds(await startMs(cluster))}, ${residentOf(cluster, 'a')}`)
    result(writes(cluster))
    cluster.kill('a', 'SIGTERM')
    await fill(cluster)
    say('start')
    result(seconds(await startMs(cluster)))
    result(residentOf(cluster, 'a'))
    result(writes(cluster))
    say('read every key')
    result(getAll(cluster))
    result(residentOf(cluster, 'a'))
    say('copy to an empty monitor')
    const beforeSyncMs = await cpuMs(cluster, ['a'])
    result(seconds(await syncMs(cluster, implementation)))
    result(['a', 'b'].map((name) => residentOf(cluster, name)).join(', '))
    result(seconds((await cpuMs(cluster)) - beforeSyncMs))
    say('scrub')
    result(seconds(await scrubCpuMs(cluster)))
    await checkCopy(cluster)
    return results
  } finally {
    cluster.stop()
  }
}

const columns: (readonly string[])[] = [
  [
    `${keyCount} keys of ${VALUE_BYTES / 1000} kB`,
    'with an empty store: start until it leads, memory',
    'with an empty store: writes, 1 client',
    'start until it leads',
    'memory after the start',
    'writes, 1 client',
    'get of a cold value',
    'memory after every key was read',
    'full copy to an empty monitor that joins',
    'memory after the copy, provider and requester',
    'CPU time of the copy, both monitors',
    'CPU time of a scrub, both monitors',
  ],
]
for (const name of IMPLEMENTATIONS)
  if (options.only === undefined || options.only === name)
    columns.push([TITLES[name], ...(await measure(name, FIRST_PORT + 10 * IMPLEMENTATIONS.indexOf(name)))])
const table = printTable(columns)

if (options.only === undefined) leaveFigures('store', [table])
