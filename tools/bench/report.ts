/** Prints the results of benchmarks: our figures, Ceph's figures, their ratio, and the target. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { aligned } from '../harness/aligned.ts'
import type { Implementation, QuorumCluster } from '../harness/real/quorum-cluster.ts'
import type { Contender } from './contender.ts'
import type { Table } from './figures.ts'

export const IMPLEMENTATIONS: readonly Implementation[] = ['ours', 'real']

export const TITLES: Readonly<Record<Contender, string>> = {
  ours: 'Monclave',
  'short-silence': 'Monclave, short silence',
  real: 'ceph-mon 16.2.15',
  'short-lease': 'ceph-mon 16.2.15, short lease',
}

/** A measurement as text, and the number in it that is compared with the other implementation's. */
export interface Cell {
  readonly text: string
  readonly figure: number
}

export interface Row {
  readonly title: string
  /** The target for our monitor, as text: an absolute figure, or a multiple of Ceph's. */
  readonly target?: string
  /** More is better. Otherwise less is. */
  readonly isRate?: true
  readonly measure: (cluster: QuorumCluster) => Cell | Promise<Cell>
}

export const pidOf = (cluster: QuorumCluster, name: string): string =>
  readFileSync(join(cluster.directory, `mon.${name}.pid`), 'utf8').trim()

/** A monitor's resident memory, or the part of it that it shares with no other process, MiB. */
export const residentMiB = (
  cluster: QuorumCluster,
  name: string,
  field: 'VmRSS' | 'RssAnon' = 'VmRSS',
): number =>
  Number(
    new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(
      readFileSync(`/proc/${pidOf(cluster, name)}/status`, 'utf8'),
    )?.[1] ?? 0,
  ) / 1024

export const residentOf = (cluster: QuorumCluster, name: string): string =>
  `${residentMiB(cluster, name).toFixed(0)} MiB`

/**
 * Processor time of a process's threads, ms, as the scheduler measures it. `/proc/PID/stat` would show several times as
 * much for a process that mostly runs timers: it is sampled at clock ticks, which is when timers run.
 */
export const cpuMsOfProcess = (pid: string | number): number => {
  const tasks = `/proc/${pid}/task`
  const nanoseconds = readdirSync(tasks).map((task) =>
    Number(readFileSync(`${tasks}/${task}/schedstat`, 'utf8').split(' ')[0]),
  )
  return nanoseconds.reduce((sum, each) => sum + each, 0) / 1e6
}

export const cpuMsOf = (cluster: QuorumCluster, name: string): number => cpuMsOfProcess(pidOf(cluster, name))

/** `write_bytes` have gone to the disk; `wchar` also counts Node.js' writes to sockets. */
export const ioOf = (cluster: QuorumCluster, name: string, field: 'write_bytes' | 'wchar'): number =>
  Number(
    new RegExp(`^${field}: (\\d+)$`, 'm').exec(readFileSync(`/proc/${pidOf(cluster, name)}/io`, 'utf8'))?.[1],
  )

/** For RocksDB's compactions to end. */
export const SETTLE_MS = 3000

/** The bytes that a monitor writes to its disk for `work`, with the compactions that follow it. */
export const diskBytesDuring = async (
  cluster: QuorumCluster,
  name: string,
  work: () => Promise<void> | void,
): Promise<number> => {
  const before = ioOf(cluster, name, 'write_bytes')
  await work()
  await sleep(SETTLE_MS)
  const bytes = ioOf(cluster, name, 'write_bytes') - before
  if (!(bytes > 0))
    throw new Error(`the file system of ${cluster.directory} counts no writes: set TMPDIR to a disk`)
  return bytes
}

/** The memory of every monitor; the largest is compared. */
export const memoryRow = (title: string, target: string, field?: 'RssAnon'): Row => ({
  title,
  target,
  measure: (cluster) => {
    const all = cluster.names.map((name) => residentMiB(cluster, name, field))
    return { text: `${all.map((each) => each.toFixed(0)).join(', ')} MiB`, figure: Math.max(...all) }
  },
})

/** Prints columns side by side; returns them as rows. */
export const printTable = (columns: readonly (readonly string[])[]): Table => {
  const rows = (columns[0] ?? []).map((_, i) => columns.map((column) => column[i] ?? ''))
  for (const line of aligned(rows)) process.stdout.write(`${line}\n`)
  return rows
}

/**
 * Prints a line for each row: the measurement of each program, the ratio of ours to the better of Ceph's, and the target. Returns the
 * printed table.
 */
export const printComparison = (
  heading: string,
  rows: readonly Omit<Row, 'measure'>[],
  measured: ReadonlyMap<Contender, readonly (Cell | undefined)[]>,
): Table => {
  const ratio = (i: number): string => {
    const figuresOf = (column: Contender) => measured.get(column)?.[i]?.figure ?? []
    const others = [figuresOf('real'), figuresOf('short-lease')].flat()
    const best = rows[i]?.isRate ? Math.max(...others) : Math.min(...others)
    const is = others.length === 0 ? NaN : (measured.get('ours')?.[i]?.figure ?? NaN) / best
    return Number.isFinite(is) ? `${Number(is.toPrecision(3))} x` : ''
  }
  return printTable([
    [heading, ...rows.map(({ title }) => title)],
    ...[...measured].map(([name, cells]) => [TITLES[name], ...cells.map((cell) => cell?.text ?? '')]),
    ['ratio', ...rows.map((_, i) => ratio(i))],
    ['target', ...rows.map(({ target = '' }) => target)],
  ])
}
