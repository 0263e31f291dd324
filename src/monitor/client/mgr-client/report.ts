/**
 * Reports to the active manager: this monitor's options when the session opens and when they change, and at regular
 * intervals its counters and the number of slow requests.
 *
 * Grammar: options = map string → map i32 level → string, map string → string values of the configuration database
 *            that this monitor ignores (Ceph's ignored_mon_values)
 *          values  = versioned 1/1 { u64… }, one for each declared counter, by path; three for an average
 * Source: ceph src/mgr/MgrClient.cc _send_open, _send_report; src/common/config.cc md_config_t::get_config_bl,
 *         get_defaults_bl; src/mon/Monitor.cc Monitor::get_health_metrics.
 */
import { memoize } from '#base/memo.ts'
import { byBytes, byNumber } from '#base/ordered.ts'
import { type DaemonHealthMetric, HEALTH_METRIC } from '#ceph/codec/type/daemon-health-metric.ts'
import { encodeStringMap } from '#ceph/codec/type/string-map.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { LEVELS, type Options } from '#ceph/config/options.ts'
import type { MMgrOpen } from '#ceph/message/mgr-open.ts'
import type { MMgrReport } from '#ceph/message/mgr-report.ts'
import { optionsOf } from '#monitor/core/context.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { writeCounterValue } from '#monitor/operator/tell/counter-type.ts'
import { countersOf } from '#monitor/operator/tell/perf-counter.ts'
import { ownConfig } from '#service/config/entity-config.ts'
import type { MgrSession } from './state.ts'

const NO_BYTES = Buffer.alloc(0)

// Options that are not reported: `fsid` and `host` identify the daemon, and the manager's clients must not see the metrics token.
const UNREPORTED_OPTIONS: ReadonlySet<string> = new Set(['fsid', 'host', 'monclave_metrics_token'])

/** This monitor's options, as the manager's `config show` needs them. */
export const configBytes = (state: MonitorState): Buffer => {
  const { config, services } = state
  const { options, name } = config
  const levelTexts = new Map([...options.levelTexts()].filter(([option]) => !UNREPORTED_OPTIONS.has(option)))
  const ignoredMonValues = [...ownConfig(services, name, optionsOf(state).string('host'))].filter(
    ([option]) => !UNREPORTED_OPTIONS.has(option) && levelTexts.get(option)?.has('mon') !== true,
  )
  return toBytes((w) => {
    w.map(
      levelTexts,
      byBytes,
      (out, option) => out.string(option),
      (out, texts) =>
        out.map(
          new Map([...texts].map(([level, text]) => [LEVELS.indexOf(level), text])),
          byNumber,
          (key, level) => key.i32(level),
          (value, text) => value.string(text),
        ),
    )
    encodeStringMap(w, new Map(ignoredMonValues))
  })
}

/** Encodes the options' defaults. Memoized, because a new session is opened every second while the manager refuses connections. */
const defaultsBytes = memoize((options: Options) =>
  toBytes((w) => encodeStringMap(w, options.defaultTexts())),
)

export const openingMessage = (state: MonitorState, config: Buffer): MMgrOpen => ({
  _tag: 'MMgrOpen',
  daemonName: state.config.name,
  serviceName: '',
  serviceDaemon: undefined,
  config,
  configDefaults: defaultsBytes(state.config.options),
})

/** The next report of a session, and the updated session. */
export const buildMgrReport = (
  state: MonitorState,
  session: MgrSession,
  steadyMs: number,
): readonly [MMgrReport, MgrSession] => {
  // Declared counters and their values are in the order of their paths.
  const counters = countersOf(state)
    .filter(({ priority, labels }) => priority >= session.threshold && labels === undefined)
    .sort((a, b) => byBytes(a.path, b.path))
  const declared = new Set(counters.map(({ path }) => path))
  const config = configBytes(state)
  const report: MMgrReport = {
    _tag: 'MMgrReport',
    daemonName: state.config.name,
    declared: counters.filter(({ path }) => !session.declared.has(path)),
    values: toBytes((w) =>
      w.versioned(1, 1, () => {
        for (const { kind, value } of counters) writeCounterValue(w, kind, value(state))
      }),
    ),
    undeclared: [...session.declared].filter((path) => !declared.has(path)),
    serviceName: '',
    daemonStatus: undefined,
    healthMetrics: [slowOpsMetric(state, steadyMs)],
    config: config.equals(session.config) ? NO_BYTES : config,
    // Sent once per session: it makes the manager list this monitor among its services, like Ceph's monitors.
    taskStatus: session.declared.size === 0 ? new Map() : undefined,
  }
  return [report, { ...session, declared, config }]
}

/**
 * The SLOW_OPS metric: requests that have waited for longer than mon_op_complaint_time, here, at the leader or at the manager. Failure
 * reports do not count, because the leader holds them on purpose; see request/held-report.ts.
 */
const slowOpsMetric = (
  { config, waiters, routed, mgrClient }: MonitorState,
  steadyMs: number,
): DaemonHealthMetric => {
  const tooOldMs = config.options.ms('mon_op_complaint_time')
  const forwarded = [...routed.values()]
    .filter(({ request }) => request.message._tag !== 'MOSDFailure')
    .map(({ request }) => ({ sinceMs: request.receivedMs ?? steadyMs }))
  const agesMs = [...waiters.values(), ...forwarded, ...mgrClient.commands.values()]
    .map(({ sinceMs }) => steadyMs - sinceMs)
    .filter((ms) => ms > tooOldMs)
  const oldestMs = agesMs.reduce((oldest, ms) => Math.max(oldest, ms), 0)
  return { type: HEALTH_METRIC.slowOps, count: agesMs.length, seconds: Math.floor(oldestMs / 1000) }
}
