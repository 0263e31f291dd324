/**
 * `make bench ARGS="--rows costs"`: what a monitor costs its disk, what a vault costs the network, how long a restore takes, and the
 * start of the command line. Each row has new monitors.
 *
 *   [--only ours|real] [--rows REGEXP]
 */
import { execFileSync, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { queryAdminSocket } from '#io/admin/client.ts'
import { awakeMs } from '#io/os/clock.ts'
import { makeKey } from '#toolkit/backup/vault/vault.ts'
import { type CommandArguments, connect } from '#toolkit/library/client.ts'
import { wholeQuorum } from '../harness/real/mon-status.ts'
import { type Implementation, type QuorumCluster, startQuorum } from '../harness/real/quorum-cluster.ts'
import { leaveFigures } from './figures.ts'
import { DAEMON_SETTINGS, withDaemons } from './real-daemons.ts'
import {
  type Cell,
  cpuMsOf,
  diskBytesDuring,
  IMPLEMENTATIONS,
  ioOf,
  printComparison,
  type Row,
  SETTLE_MS,
} from './report.ts'
import { exitOnProblem, onlyProblem, rowsProblem } from './selection.ts'

const PORT = 22_750
const MONCLAVE = join(import.meta.dirname, '../../bin/monclave')
const SETTINGS = ['paxos propose interval = 0.001', 'paxos min wait = 0.001']
const TIMEOUT_MS = 120_000
const WEAR = { keys: 500, randomBytesPerKey: 45_000, linesUntilTrims: 800, lines: 1500 } as const
const HISTORY = { osds: 2000, copiedEpochs: 200, restoredEpochs: 10_000 } as const
const QUIET = { daemons: { osd: 4, mgr: 2, mds: 2 }, warmUpSeconds: 180, seconds: 120 } as const
const DAY_SECONDS = 86_400
/** The first runs save compiled code. */
const RUNS = { first: 4, measured: 10 } as const
/** Source: proc_pid_stat(5), cutime and cstime, counted from the field after the name. */
const CHILDREN_TIME_FIELDS = [13, 15] as const
const TICK_MS = 10

const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`

/** Sends one command after the other, so that each is a commit. */
const repeat = async (
  { conf }: QuorumCluster,
  count: number,
  prefix: string,
  argsOf: (i: number) => CommandArguments,
): Promise<void> => {
  const client = await connect({ conf, timeoutMs: TIMEOUT_MS })
  for (let i = 0; i < count; i++) await client.commandBytes(prefix, argsOf(i))
  await client.close()
}

const compact = async (cluster: QuorumCluster): Promise<void> => {
  const reply = await queryAdminSocket(cluster.adminSocket('a'), { prefix: 'compact' })()
  if (E.isLeft(reply)) throw new Error(`compact: ${reply.left._tag}`)
  await sleep(SETTLE_MS)
}

const diskWear = async (cluster: QuorumCluster): Promise<Cell> => {
  const log = (count: number): Promise<void> =>
    repeat(cluster, count, 'log', (i) => ({ logtext: [`line ${i}`] }))
  await repeat(cluster, WEAR.keys, 'config-key set', (i) => ({
    key: `key${i}`,
    val: randomBytes(WEAR.randomBytesPerKey).toString('base64'),
  }))
  await log(WEAR.linesUntilTrims)
  await compact(cluster)
  const bytes = await diskBytesDuring(cluster, 'a', () => log(WEAR.lines))
  return { text: megabytes(bytes), figure: bytes }
}

/** Runs a vault until it has written its base, and `meanwhile` has ended. */
const copyToVault = async (
  { directory, conf }: QuorumCluster,
  meanwhile?: () => Promise<void>,
): Promise<void> => {
  const recipient = await makeKey(join(directory, 'vault.key'))
  const args = ['--recipient', recipient, '--keyring', join(directory, 'keyring'), '--conf', conf]
  const vault = spawn(MONCLAVE, ['vault', 'run', join(directory, 'vault'), ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const ended = once(vault, 'exit')
  try {
    for await (const line of createInterface({
      input: vault.stdout,
      signal: AbortSignal.timeout(TIMEOUT_MS),
    }))
      if (line.includes('wrote the base')) return await meanwhile?.()
    throw new Error('the vault has written no base')
  } finally {
    vault.kill('SIGKILL')
    await ended
  }
}

const makeEpochs = async (cluster: QuorumCluster, count: number): Promise<void> => {
  await repeat(cluster, 1, 'osd setmaxosd', () => ({ newmax: HISTORY.osds }))
  await repeat(cluster, count, 'osd blocklist', (i) => ({
    blocklistop: i % 2 === 0 ? 'add' : 'rm',
    addr: '127.9.0.1:0/1',
  }))
}

const firstCopy = async (cluster: QuorumCluster): Promise<Cell> => {
  await makeEpochs(cluster, HISTORY.copiedEpochs)
  await compact(cluster)
  const store = join(cluster.dataDirectory('a'), 'store.db')
  const tables = readdirSync(store).filter((name) => name.endsWith('.sst'))
  const stored = tables.reduce((sum, name) => sum + statSync(join(store, name)).size, 0)
  const before = ioOf(cluster, 'a', 'wchar')
  await copyToVault(cluster)
  const bytes = ioOf(cluster, 'a', 'wchar') - before
  return { text: `${megabytes(bytes)} of ${megabytes(stored)}`, figure: bytes }
}

const restoreTime = async (cluster: QuorumCluster): Promise<Cell> => {
  const { directory, conf } = cluster
  await copyToVault(cluster, () => makeEpochs(cluster, HISTORY.restoredEpochs).then(() => sleep(SETTLE_MS)))
  cluster.kill('a')
  rmSync(cluster.dataDirectory('a'), { recursive: true })
  const vault = [join(directory, 'vault'), '--key', join(directory, 'vault.key')]
  const startedMs = awakeMs()
  execFileSync(MONCLAVE, ['restore', '-c', conf, '-i', 'a', '--yes', '--accept-loss', ...vault])
  const seconds = (awakeMs() - startedMs) / 1000
  cluster.start('a')
  // The first epoch and the last one that was made.
  for (const epoch of [1, HISTORY.restoredEpochs]) cluster.ok(['osd', 'getmap', String(epoch)])
  return { text: `${seconds.toFixed(1)} s`, figure: seconds }
}

const quietCosts = (cluster: QuorumCluster): Promise<Cell> =>
  withDaemons(cluster, QUIET.daemons, { say: () => undefined, startedMs: awakeMs() }, async () => {
    const cpuMs = (): number => cluster.names.reduce((sum, name) => sum + cpuMsOf(cluster, name), 0)
    await sleep(1000 * QUIET.warmUpSeconds)
    const before = { ms: cpuMs(), bytes: ioOf(cluster, 'a', 'write_bytes') }
    await sleep(1000 * QUIET.seconds)
    const msPerSecond = (cpuMs() - before.ms) / QUIET.seconds
    const dayBytes = ((ioOf(cluster, 'a', 'write_bytes') - before.bytes) * DAY_SECONDS) / QUIET.seconds
    return { text: `${msPerSecond.toFixed(0)} ms/s, ${(dayBytes / 1e9).toFixed(1)} GB`, figure: msPerSecond }
  })

const childrenCpuMs = (): number =>
  readFileSync('/proc/self/stat', 'utf8')
    .replace(/^.*\) /, '')
    .split(' ')
    .slice(...CHILDREN_TIME_FIELDS)
    .reduce((sum, ticks) => sum + Number(ticks) * TICK_MS, 0)

const statusCpu = ({ conf }: QuorumCluster, implementation: Implementation): Cell => {
  const [program, ...args] = implementation === 'ours' ? [MONCLAVE, 'ceph'] : ['ceph']
  const meanMs = (runs: number): number => {
    const before = childrenCpuMs()
    for (let i = 0; i < runs; i++) execFileSync(program, [...args, '-c', conf, '-s'], { timeout: TIMEOUT_MS })
    return (childrenCpuMs() - before) / runs
  }
  meanMs(RUNS.first)
  const ms = meanMs(RUNS.measured)
  return { text: `${ms.toFixed(0)} ms`, figure: ms }
}

interface Cost extends Omit<Row, 'measure'> {
  readonly isOursOnly?: true
  readonly monitors?: number
  readonly settings?: readonly string[]
  readonly measure: (cluster: QuorumCluster, implementation: Implementation) => Cell | Promise<Cell>
}

const COSTS: readonly Cost[] = [
  { title: 'bytes written for 1,500 small commits, store of 30 MB', target: '20 MB', measure: diskWear },
  {
    title: 'the same with mon_compact_on_trim = false',
    settings: [...SETTINGS, 'mon compact on trim = false'],
    measure: diskWear,
  },
  {
    title: "bytes read by a vault's first copy, 200 epochs of 2,000 OSDs",
    isOursOnly: true,
    measure: firstCopy,
  },
  {
    title: 'restore of 10,000 epochs of 2,000 OSDs from a vault',
    target: '60 s',
    isOursOnly: true,
    settings: [...SETTINGS, 'mon debug block osdmap trim = true'],
    measure: restoreTime,
  },
  {
    title: "beside 8 quiet daemons: CPU time of 3 monitors, and the leader's writes in a day",
    target: '50 ms/s',
    monitors: 3,
    settings: DAEMON_SETTINGS,
    measure: quietCosts,
  },
  { title: "CPU time of monclave ceph -s, and of Ceph's client", target: '200 ms', measure: statusCpu },
]

const { values: options } = parseArgs({
  options: { only: { type: 'string' }, rows: { type: 'string', default: '' } },
})
exitOnProblem(
  onlyProblem(options.only, IMPLEMENTATIONS),
  rowsProblem(
    options.rows,
    COSTS.map(({ title }) => title),
  ),
)

const cellOf = async (cost: Cost, implementation: Implementation): Promise<Cell | undefined> => {
  if (cost.isOursOnly && implementation !== 'ours') return undefined
  const cluster = startQuorum(
    PORT,
    Array.from({ length: cost.monitors ?? 1 }, () => implementation),
    cost.settings ?? SETTINGS,
  )
  try {
    await wholeQuorum(cluster.adminSocket, cluster.names, TIMEOUT_MS)
    const cell = await cost.measure(cluster, implementation)
    process.stderr.write(`${implementation}: ${cost.title}: ${cell.text}\n`)
    return cell
  } finally {
    cluster.stop()
  }
}

const rows = COSTS.filter(({ title }) => new RegExp(options.rows).test(title))
const columns = new Map<Implementation, readonly (Cell | undefined)[]>()
for (const name of IMPLEMENTATIONS.filter((one) => (options.only ?? one) === one))
  columns.set(name, await Array.fromAsync(rows, (cost) => cellOf(cost, name)))
const table = printComparison('costs', rows, columns)
if (options.only === undefined && options.rows === '') leaveFigures('costs', [table])
