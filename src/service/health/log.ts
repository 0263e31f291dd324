/**
 * Health messages for the cluster log: checks that fail, change and clear, and at intervals the overall health.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::log_health, tick, do_health_to_clog.
 */
import { HEALTH, type HealthCheckMap } from '#ceph/codec/type/health.ts'
import type { LogLevel } from '../contract.ts'
import { type Health, overallHealth, printHealth, printHealthDetail } from './status.ts'

export interface LogLine {
  readonly level: LogLevel
  readonly text: string
}

/** The last logged state of a check, and when it was logged, on the `steadyMs` clock. */
interface LoggedCheck {
  readonly severity: number
  readonly summary: string
  readonly atMs: number
}

/** The logged checks by code; empty on a new leader. */
export type LoggedChecks = ReadonlyMap<string, LoggedCheck>

export interface HealthLogUpdate {
  readonly lines: readonly LogLine[]
  readonly logged: LoggedChecks
}

/** The current time and the rate limit: a check is not logged twice within `periodMs`, unless its severity changes. */
export interface LogTime {
  readonly steadyMs: number
  readonly periodMs: number
}

/** The log level for a health severity. Source: LogChannel::health. */
const levelOfSeverity = (severity: number): LogLevel =>
  severity === HEALTH.ERR ? 'error' : severity === HEALTH.WARN ? 'warn' : 'info'

/** Returns the log lines for the change of a service's checks from `before` to `after`. Details are not logged. */
export const logChange = (
  logged: LoggedChecks,
  before: HealthCheckMap,
  after: HealthCheckMap,
  { steadyMs, periodMs }: LogTime,
  silenced: ReadonlySet<string> = new Set(),
): HealthLogUpdate => {
  const lines: LogLine[] = []
  const next = new Map(logged)
  for (const [code, { severity, summary }] of after) {
    if (silenced.has(code)) continue
    const old = before.get(code)
    if (old?.severity === severity && old.summary === summary) continue
    const last = logged.get(code)
    if (old?.severity === severity && last !== undefined && steadyMs - last.atMs < periodMs) continue
    const event = old === undefined ? 'failed' : 'update'
    lines.push({ level: levelOfSeverity(severity), text: `Health check ${event}: ${summary} (${code})` })
    next.set(code, { severity, summary, atMs: steadyMs })
  }
  for (const [code, { summary }] of before) {
    if (after.has(code)) continue
    lines.push({ level: 'info', text: clearedText(code, summary) })
    next.delete(code)
  }
  return { lines, logged: next }
}

const clearedText = (code: string, summary: string): string =>
  code === 'DEGRADED_OBJECTS'
    ? 'All degraded objects recovered'
    : code === 'OSD_FLAGS'
      ? 'OSD flags cleared'
      : `Health check cleared: ${code} (was: ${summary})`

/** Returns the log lines for changes that the rate limit suppressed earlier, once `periodMs` has passed. */
export const logDelayed = (
  logged: LoggedChecks,
  currentChecks: HealthCheckMap,
  { steadyMs, periodMs }: LogTime,
  silenced: ReadonlySet<string> = new Set(),
): HealthLogUpdate => {
  const lines: LogLine[] = []
  const next = new Map(logged)
  for (const [code, { severity, summary }] of currentChecks) {
    if (silenced.has(code)) continue
    const last = logged.get(code)
    if (last === undefined || (last.summary === summary && last.severity === severity)) continue
    if (steadyMs - last.atMs <= periodMs) continue
    lines.push({ level: levelOfSeverity(severity), text: `Health check update: ${summary} (${code})` })
    next.set(code, { severity, summary, atMs: steadyMs })
  }
  return { lines, logged: next }
}

export const HEALTHY_AGAIN: LogLine = { level: 'info', text: 'Cluster is now healthy' }

/**
 * Returns the log lines for the overall health, with details if the health is not OK and the summary differs from `loggedBefore`. The
 * caller passes the returned summary as `loggedBefore` next time.
 */
export const logOverall = (
  health: Health,
  now: number,
  loggedBefore: string | undefined,
  logsDetail: boolean,
): { readonly lines: readonly LogLine[]; readonly summary: string } => {
  const status = overallHealth(health)
  const summary = printHealth(health, now)
  const level = levelOfSeverity(status)
  const isDetailed = logsDetail && status !== HEALTH.OK && summary !== loggedBefore
  const text = isDetailed
    ? `Health detail: ${summary}\n${printHealthDetail(health, now)}`
    : `overall ${summary}`
  // Every line of the text is a separate log entry.
  const lines = text.split('\n').filter((line) => line !== '')
  return { lines: lines.map((line) => ({ level, text: line })), summary }
}
