/**
 * All performance counters of the monitor. The admin socket shows all of them, and those of high priority are reported to the manager.
 *
 * Counters of Ceph that are left out, because nothing here corresponds to them:
 *
 * | counters                                              | why                                                          |
 * | ----------------------------------------------------- | ------------------------------------------------------------ |
 * | AsyncMessenger::Worker-1 and -2; the detailed times   | one thread serves all connections, and does everything else  |
 * | and the encrypted bytes of Worker-0                   |                                                              |
 * | finisher-…                                            | completions are events like all others                       |
 * | prioritycache:…, rocksdb-cache-default                | the caches have fixed sizes                                  |
 * | rocksdb.rocksdb_write_…                               | Ceph measures them only with rocksdb_perf                    |
 * | throttle-msgr_…, and how often a throttle was taken   | back pressure is in request/request-bytes.ts                 |
 *
 * Differs (output): `perf dump` leaves out counters of parts that this monitor does not have, such as finishers, and those of
 * Ceph 20.2.5 for the sizes of the data directory and the store.
 * Source: ceph src/common/perf_counters.cc.
 */
import { byBytes } from '#base/ordered.ts'
import { COUNTER_KIND, type PerfCounterType } from '#ceph/codec/type/perf-counter-type.ts'
import { releaseOf } from '#monitor/core/context.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isInReleaseRange, type ReleaseRange } from '#service/command/release-range.ts'
import { COUNTER_TABLE, type AveragePath, type CounterPath } from './counter-table.ts'
import type { CounterValue } from './counter-type.ts'
import { averageOf, counterOf, type CounterValues } from './counter-values.ts'
import { STATE_COUNTERS } from './state-counter.ts'

export interface PerfCounter extends PerfCounterType, ReleaseRange {
  /** The labels of the counter's group; only `counter dump` shows groups with labels. */
  readonly labels?: Readonly<Record<string, string>>
  readonly value: (state: MonitorState) => CounterValue
}

const isAverage = (path: CounterPath | AveragePath): path is AveragePath =>
  COUNTER_TABLE[path].of === 'average'

// The cast is safe: Object.keys returns string[], but these are exactly the table's keys.
const paths = Object.keys(COUNTER_TABLE) as readonly (CounterPath | AveragePath)[]

export const splitPath = ({ path }: Pick<PerfCounter, 'path'>): readonly [group: string, name: string] => {
  const dot = path.indexOf('.')
  return [path.slice(0, dot), path.slice(dot + 1)]
}

/** All counters, sorted by group, and in Ceph's order within each group. */
const COUNTERS: readonly PerfCounter[] = [
  ...STATE_COUNTERS,
  ...paths.map((path): PerfCounter => ({
    path,
    ...COUNTER_TABLE[path],
    value: (state) => (isAverage(path) ? averageOf(state, path) : counterOf(state, path)),
  })),
].sort((a, b) => byBytes(splitPath(a)[0], splitPath(b)[0]))

/** The counters that a monitor of the cluster's release has. */
export const countersOf = (state: MonitorState): readonly PerfCounter[] => {
  const release = releaseOf(state)
  return COUNTERS.filter((counter) => isInReleaseRange(counter, release))
}

/** Resets the counters of a group, or of `all`, to 0, except for gauges. Returns false for an unknown group. */
export const resetCounters = (turn: Turn<'counter'>, group: string): boolean => {
  const isInGroup = (path: string): boolean => group === 'all' || path.startsWith(`${group}.`)
  if (!COUNTERS.some(({ path }) => isInGroup(path))) return false
  const { counters, averages, runtimeCounters, runtimeCountersAtReset } = turn.state
  const isReset = (path: string): boolean => isInGroup(path) && !GAUGES.has(path)
  const omitResetCounters = <A>(values: Readonly<Record<string, A>>): Readonly<Record<string, A>> =>
    Object.fromEntries(Object.entries(values).filter(([path]) => !isReset(path)))
  const pickResetCounters = <A>(values: Readonly<Record<string, A>>): Readonly<Record<string, A>> =>
    Object.fromEntries(Object.entries(values).filter(([path]) => isReset(path)))
  const newBaseline: CounterValues = {
    counters: { ...runtimeCountersAtReset.counters, ...pickResetCounters(runtimeCounters.counters) },
    averages: { ...runtimeCountersAtReset.averages, ...pickResetCounters(runtimeCounters.averages) },
  }
  turn.update({
    counters: omitResetCounters(counters),
    averages: omitResetCounters(averages),
    runtimeCountersAtReset: newBaseline,
  })
  return true
}

const GAUGES: ReadonlySet<string> = new Set(
  COUNTERS.filter(({ kind }) => kind === COUNTER_KIND.u64).map(({ path }) => path),
)
