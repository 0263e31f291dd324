/**
 * The description of a performance counter, which a daemon sends to the manager once, before any values.
 *
 * Grammar: PerfCounterType = versioned 3/1 { string path, string description, string nick, u8 kind, u8 priority, u8 unit }
 * Source: ceph src/messages/MMgrReport.h PerfCounterType; src/common/perf_counters.h perfcounter_type_d, unit_t.
 */
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'

/** Bits of PerfCounterType.kind. */
export const COUNTER_KIND = { time: 1, u64: 2, average: 4, counter: 8, histogram: 16 } as const
export const COUNTER_UNIT = { bytes: 0, none: 1 } as const

/** Counter priorities. A manager that requests a priority, such as `useful`, gets the counters of that priority and above. */
export const COUNTER_PRIORITY = { useful: 5, interesting: 8, critical: 10 } as const

export interface PerfCounterType {
  /** `mon.num_sessions`: the group and the name. */
  readonly path: string
  readonly description: string
  /** Column header, or empty. */
  readonly nick: string
  readonly kind: number
  readonly priority: number
  readonly unit: number
}

export const decodePerfCounterType = (r: Reader): PerfCounterType =>
  r.versioned(3, (structV) => ({
    path: r.string(),
    description: r.string(),
    nick: r.string(),
    kind: r.u8(),
    priority: structV >= 2 ? r.u8() : COUNTER_PRIORITY.useful,
    unit: structV >= 3 ? r.u8() : COUNTER_UNIT.none,
  }))

export const encodePerfCounterType = (w: Writer, type: PerfCounterType): void =>
  w.versioned(3, 1, () => {
    w.string(type.path)
    w.string(type.description)
    w.string(type.nick)
    w.u8(type.kind)
    w.u8(type.priority)
    w.u8(type.unit)
  })
