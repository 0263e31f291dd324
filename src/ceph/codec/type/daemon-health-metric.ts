/**
 * A problem that a daemon reports about itself to the manager.
 *
 * Grammar: DaemonHealthMetric = versioned 1/1 { u8 type, u32 count, u32 seconds }
 * Source: ceph src/mgr/DaemonHealthMetric.h, where count and seconds form one u64 for types other than SLOW_OPS.
 */
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'

export const HEALTH_METRIC = { slowOps: 0, pendingCreatingPgs: 1, none: 2 } as const

export interface DaemonHealthMetric {
  readonly type: number
  /** For SLOW_OPS: the number of slow requests. */
  readonly count: number
  /** For SLOW_OPS: how long the oldest request has waited. */
  readonly seconds: number
}

export const decodeDaemonHealthMetric = (r: Reader): DaemonHealthMetric =>
  r.versioned(1, () => ({ type: r.u8(), count: r.u32(), seconds: r.u32() }))

export const encodeDaemonHealthMetric = (w: Writer, metric: DaemonHealthMetric): void =>
  w.versioned(1, 1, () => {
    w.u8(metric.type)
    w.u32(metric.count)
    w.u32(metric.seconds)
  })
