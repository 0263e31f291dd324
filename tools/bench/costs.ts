/**
 * `make bench ARGS="--rows costs"`: what a monitor costs its disk, what a vault costs the network, and the start of the command line.
 * Each row has a new monitor.
 *
 *   [--only ours|real] [--rows REGEXP]
 */
import { execFileSync, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { queryAdminSocket } from '../../src/admin/client.ts'
import { makeKey } from '../../src/backup/vault/vault.ts'
import { type CommandArguments, connect } from '../../src/library/client.ts'
import { wholeQuorum } from '../harness/real/mon-status.ts'
import { type Implementation, type QuorumCluster, startQuorum } from '../harness/real/quorum-cluster.ts'
import { type Cell, IMPLEMENTATIONS, pidOf, printComparison, type Row } from './report.ts'
import { exitOnProblem, onlyProblem, rowsProblem } from './selection.ts'

const PORT = 22_750
const MONCLAVE = join(import.meta.dirname, '../../bin/monclave')
const SETTINGS = ['paxos propose interval = 0.001', 'paxos min wait = 0.001']
const TIMEOUT_MS = 120_000
/** For RocksDB's compactions to end. */
const SETTLE_MS = 3000
const WEAR = { keys: 500, randomBytesPerKey: 45_000, linesUntilTrims: 800, lines: 1500 } as const
const HISTORY = { osds: 2000, epochs: 200 } as const
/** The first runs save compiled code. */
const RUNS = { first: 4, measured: 10 } as const
/** Source: proc_pid_stat(5), cutime and cstime, counted from the field after the name. */
const CHILDREN_TIME_FIELDS = [13, 15] as const
const TICK_MS = 10

const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`

/** `write_bytes` have gone to the disk; `wchar` also counts Node.js' writes to sockets. */
const ioOf = (cluster: QuorumCluster, field: 'write_bytes' | 'wchar'): number =>
  Number(
    new RegExp(`^${field}: (\\d+)$`, 'm').exec(readFileSync(`/proc/${pidOf(cluster, 'a')}/io`, 'utf8'))?.[1],
  )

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
  const before = ioOf(cluster, 'write_bytes')
  await log(WEAR.lines)
  await sleep(SETTLE_MS)
  const bytes = ioOf(cluster, 'write_bytes') - before
  if (!(bytes > 0))
    throw new Error(`the file system of ${cluster.directory} counts no writes: set TMPDIR to a disk`)
  return { text: megabytes(bytes), figure: bytes }
}

const copyToVault = async ({ directory, conf }: QuorumCluster): Promise<void> => {
  const recipient = await makeKey(join(directory, 'vault.key'))
  const args = ['--recipient', recipient, '--keyring', join(directory, 'keyring'), '--conf', conf]
  const vault = spawn(MONCLAVE, ['vault', 'run', join(directory, 'vault'), ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: TIMEOUT_MS,
  })
  const ended = once(vault, 'exit')
  try {
    for await (const line of createInterface(vault.stdout)) if (line.includes('wrote the base')) return
    throw new Error('the vault has ended without a base')
  } finally {
    vault.kill('SIGKILL')
    await ended
  }
}

const firstCopy = async (cluster: QuorumCluster): Promise<Cell> => {
  await repeat(cluster, 1, 'osd setmaxosd', () => ({ newmax: HISTORY.osds }))
  await repeat(cluster, HISTORY.epochs, 'osd blocklist', (i) => ({
    blocklistop: 'add',
    addr: `127.9.0.1:0/${i + 1}`,
  }))
  await compact(cluster)
  const store = join(cluster.dataDirectory('a'), 'store.db')
  const tables = readdirSync(store).filter((name) => name.endsWith('.sst'))
  const stored = tables.reduce((sum, name) => sum + statSync(join(store, name)).size, 0)
  const before = ioOf(cluster, 'wchar')
  await copyToVault(cluster)
  const bytes = ioOf(cluster, 'wchar') - before
  return { text: `${megabytes(bytes)} of ${megabytes(stored)}`, figure: bytes }
}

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
  readonly measure: (cluster: QuorumCluster, implementation: Implementation) => Cell | Promise<Cell>
}

const COSTS: readonly Cost[] = [
  { title: 'bytes written for 1,500 small commits, store of 30 MB', target: '20 MB', measure: diskWear },
  {
    title: "bytes read by a vault's first copy, 200 epochs of 2,000 OSDs",
    isOursOnly: true,
    measure: firstCopy,
  },
  { title: "CPU time of `monclave ceph -s`, and of Ceph's client", target: '200 ms', measure: statusCpu },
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
  const cluster = startQuorum(PORT, [implementation], SETTINGS)
  try {
    await wholeQuorum(cluster.adminSocket, ['a'], TIMEOUT_MS)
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
printComparison('Costs', rows, columns)
