/** The values of the performance counters, by counter path. */
import type { AveragePath, CounterPath } from './counter-table.ts'
import { type Average, subtractAverage, NO_AVERAGE, addSample } from './counter-type.ts'

type Counters = Readonly<Partial<Record<CounterPath, number>>>
type Averages = Readonly<Partial<Record<AveragePath, Average>>>

export interface CounterValues {
  readonly counters: Counters
  readonly averages: Averages
}

export interface CounterState extends CounterValues {
  /** The counters that the runtime has measured since the process started. */
  readonly runtimeCounters: CounterValues
  /** The values of `runtimeCounters` at the last `perf reset`, which are subtracted from the current values. */
  readonly runtimeCountersAtReset: CounterValues
}

const NO_COUNTER_VALUES: CounterValues = { counters: {}, averages: {} }
export const INITIAL_COUNTERS: CounterState = {
  ...NO_COUNTER_VALUES,
  runtimeCounters: NO_COUNTER_VALUES,
  runtimeCountersAtReset: NO_COUNTER_VALUES,
}

/** Returns `counters` incremented once for each path in `increments`. */
export const withIncrements = (counters: Counters, increments: readonly CounterPath[]): Counters => {
  const sums: Partial<Record<CounterPath, number>> = { ...counters }
  for (const path of increments) sums[path] = (sums[path] ?? 0) + 1
  return sums
}

export const withSamples = (
  averages: Averages,
  samples: readonly (readonly [AveragePath, number])[],
): Averages => {
  const sums: Partial<Record<AveragePath, Average>> = { ...averages }
  for (const [path, amount] of samples) sums[path] = addSample(sums[path] ?? NO_AVERAGE, amount)
  return sums
}

export const counterOf = (
  { counters, runtimeCounters, runtimeCountersAtReset }: CounterState,
  path: CounterPath,
): number =>
  (counters[path] ?? 0) + (runtimeCounters.counters[path] ?? 0) - (runtimeCountersAtReset.counters[path] ?? 0)

/** Returns the current value of an average. Each average is measured either by the core or by the runtime, never by both. */
export const averageOf = (
  { averages, runtimeCounters, runtimeCountersAtReset }: CounterState,
  path: AveragePath,
): Average =>
  averages[path] ??
  subtractAverage(
    runtimeCounters.averages[path] ?? NO_AVERAGE,
    runtimeCountersAtReset.averages[path] ?? NO_AVERAGE,
  )
