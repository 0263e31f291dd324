/**
 * The kinds of counters and their values, and Ceph's JSON and wire formats for them.
 *
 * Units:  times are in ms here, in seconds with nine decimals in JSON, and in ns in reports to the manager.
 * Source: ceph src/common/perf_counters.cc PerfCounters::dump_formatted_generic; src/mgr/MgrClient.cc MgrClient::_send_report.
 */
import { jsonFixed, type Json } from '#base/json.ts'
import { COUNTER_KIND, COUNTER_PRIORITY, COUNTER_UNIT } from '#ceph/codec/type/perf-counter-type.ts'
import type { Writer } from '#ceph/codec/writer.ts'
import type { ReleaseRange } from '#service/command/release-range.ts'

export interface Average {
  readonly count: number
  readonly sum: number
}

/** The value of a counter: an Average for the averaging kinds, otherwise a number; a bigint where it can exceed 2^53. */
export type CounterValue = number | bigint | Average

export const NO_AVERAGE: Average = { count: 0, sum: 0 }

interface CounterOptions extends ReleaseRange {
  /** Column heading. */
  readonly nick?: string
  readonly priority?: number
  readonly unit?: number
  readonly labels?: Readonly<Record<string, string>>
}

/** The description of a counter, without its name and value. */
export interface CounterType<Of extends 'sum' | 'average' = 'sum' | 'average'>
  extends
    Required<Pick<CounterOptions, 'nick' | 'priority' | 'unit'>>,
    Pick<CounterOptions, 'labels'>,
    ReleaseRange {
  readonly description: string
  /** Bits of COUNTER_KIND. */
  readonly kind: number
  readonly of: Of
}

const counterTypeFactory =
  <Of extends 'sum' | 'average'>(of: Of, kind: number) =>
  (description: string, options: CounterOptions = {}): CounterType<Of> => ({
    nick: '',
    priority: COUNTER_PRIORITY.useful,
    unit: COUNTER_UNIT.none,
    ...options,
    description,
    kind,
    of,
  })

const { time, u64, average, counter } = COUNTER_KIND

/** A counter that only increases. */
export const count = counterTypeFactory('sum', u64 | counter)
export const gauge = counterTypeFactory('sum', u64)
export const duration = counterTypeFactory('sum', time)
export const latency = counterTypeFactory('average', time | average)
export const size = counterTypeFactory('average', u64 | average)

export const addSample = ({ count: n, sum }: Average, amount: number): Average => ({
  count: n + 1,
  sum: sum + amount,
})

export const subtractAverage = (a: Average, b: Average): Average => ({
  count: a.count - b.count,
  sum: a.sum - b.sum,
})

const NS_PER_MS = 1e6
const NS_DIGITS = 9

const secondsJson = (ms: number): Json => jsonFixed(ms / 1000, NS_DIGITS)

export const counterValueJson = (kind: number, amount: CounterValue): Json => {
  const isTime = (kind & time) !== 0
  if (typeof amount === 'bigint') return amount
  if (typeof amount === 'number') return isTime ? secondsJson(amount) : BigInt(Math.round(amount))
  const { count: avgcount, sum } = amount
  if (!isTime) return { avgcount, sum: BigInt(Math.round(sum)) }
  return { avgcount, sum: secondsJson(sum), avgtime: secondsJson(avgcount === 0 ? 0 : sum / avgcount) }
}

/**
 * Encodes a counter's value for the manager. An average's count is written twice, so that Ceph's readers can detect a concurrent update.
 */
export const writeCounterValue = (w: Writer, kind: number, amount: CounterValue): void => {
  const write = (value: number): void =>
    w.u64(BigInt(Math.round((kind & time) === 0 ? value : value * NS_PER_MS)))
  if (typeof amount === 'bigint') return void w.u64(amount)
  if (typeof amount === 'number') return void write(amount)
  write(amount.sum)
  w.u64(BigInt(amount.count))
  w.u64(BigInt(amount.count))
}
