import type { Reader } from '../codec/reader.ts'
import {
  type DaemonHealthMetric,
  decodeDaemonHealthMetric,
  encodeDaemonHealthMetric,
} from '../codec/type/daemon-health-metric.ts'
import {
  decodePerfCounterType,
  encodePerfCounterType,
  type PerfCounterType,
} from '../codec/type/perf-counter-type.ts'
import { decodeStringMap, encodeStringMap, type StringMap } from '../codec/type/string-map.ts'
import { messageCodec } from './codec.ts'

/**
 * A daemon's regular report to the active manager: the values of its counters, and its health.
 *
 * Grammar: string daemon name, array of PerfCounterType, blob values, array of string undeclared paths, string
 *          service name, optional map string → string daemon status, array of DaemonHealthMetric, blob options,
 *          map of OSD perf metric reports, optional map string → string task status, optional metric report.
 *          A monitor never writes OSD perf metric reports or a metric report.
 * Source: ceph src/messages/MMgrReport.h.
 */
export interface MMgrReport {
  readonly _tag: 'MMgrReport'
  readonly daemonName: string
  /** Counters that are new in this session. */
  readonly declared: readonly PerfCounterType[]
  /** The encoded values of all counters declared so far, sorted by path. */
  readonly values: Buffer
  /** Paths of counters that are no longer reported. */
  readonly undeclared: readonly string[]
  readonly serviceName: string
  readonly daemonStatus: StringMap | undefined
  readonly healthMetrics: readonly DaemonHealthMetric[]
  /** As in MMgrOpen; empty when nothing has changed. */
  readonly config: Buffer
  readonly taskStatus: StringMap | undefined
}

const rejectOsdPerfMetricReports = (r: Reader): void => {
  const count = r.u32()
  if (count !== 0) r.bad(`${count} OSD perf metric reports`)
}

export const MMgrReport = messageCodec<MMgrReport>({
  name: 'MMgrReport',
  type: 0x702,
  version: 9,
  compat: 1,
  decode: (r) => {
    const leadingFields = {
      _tag: 'MMgrReport',
      daemonName: r.string(),
      declared: r.array(decodePerfCounterType),
      values: r.blob(),
      undeclared: r.array(r.string),
      serviceName: r.string(),
      daemonStatus: r.optional(decodeStringMap),
      healthMetrics: r.array(decodeDaemonHealthMetric),
      config: r.blob(),
    } as const
    rejectOsdPerfMetricReports(r)
    return { ...leadingFields, taskStatus: r.optional(decodeStringMap) }
  },
  encode: (w, m) => {
    w.string(m.daemonName)
    w.array(m.declared, encodePerfCounterType)
    w.blob(m.values)
    w.array(m.undeclared, (out, path) => out.string(path))
    w.string(m.serviceName)
    w.optional(m.daemonStatus, encodeStringMap)
    w.array(m.healthMetrics, encodeDaemonHealthMetric)
    w.blob(m.config)
    w.u32(0)
    w.optional(m.taskStatus, encodeStringMap)
    w.bool(false)
  },
})
