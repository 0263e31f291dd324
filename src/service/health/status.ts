/**
 * The cluster's health: the merged checks of all services, and which of them are muted.
 *
 * Source: ceph src/mon/HealthMonitor.cc get_health_status; src/mon/health_check.h.
 */
import { formatJson, type Json, type JsonRecord, preformattedJson } from '#base/json.ts'
import { memoize } from '#base/memo.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { printTimespan } from '#base/timespan.ts'
import {
  HEALTH,
  type HealthCheck,
  type HealthCheckMap,
  type HealthMute,
  healthStatusName,
} from '#ceph/codec/type/health.ts'
import { msOfUtime, printUtime } from '#ceph/codec/type/utime.ts'

/** Merges checks with the same code: the result has the worst severity, the sum of the counts and all details. */
export const mergeHealth = (maps: Iterable<HealthCheckMap>): HealthCheckMap => {
  const merged = new Map<string, HealthCheck>()
  for (const map of maps)
    for (const [code, check] of map) {
      const before = merged.get(code)
      merged.set(
        code,
        before === undefined
          ? check
          : {
              severity: Math.min(before.severity, check.severity),
              summary: before.summary,
              detail: [...before.detail, ...check.detail],
              count: before.count + check.count,
            },
      )
    }
  return new Map(sortedEntries(merged, byBytes))
}

export interface Health {
  readonly checks: HealthCheckMap
  readonly mutes: ReadonlyMap<string, HealthMute>
}

const isMuted = ({ mutes }: Health, code: string): boolean => mutes.has(code)

/** The worst severity that is not muted. */
export const overallHealth = (health: Health): number =>
  [...health.checks]
    .filter(([code]) => !isMuted(health, code))
    .reduce<number>((worst, [, check]) => Math.min(worst, check.severity), HEALTH.OK)

const detailJson = ({ detail }: HealthCheck): Json => detail.map((message) => ({ message }))

/** Builds the `{status, checks, mutes}` object of `health -f json`. */
export const healthJson = (health: Health, detail: boolean): JsonRecord =>
  healthJsonWith(health, detail ? detailJson : undefined)

// Formats a check's details as JSON. Cached, because a check may have a line for each key or OSD, and may stay the same for months.
const printDetailsCached = memoize((check: HealthCheck): Json => preformattedJson(detailJson(check)))

/** The text of `health detail -f json`. */
export const healthDetailText = (health: Health): string =>
  formatJson(healthJsonWith(health, printDetailsCached))

const healthJsonWith = (health: Health, detailOf?: (check: HealthCheck) => Json): JsonRecord => ({
  status: healthStatusName(overallHealth(health)),
  checks: new Map<string, Json>(
    [...health.checks].map(([code, check]) => [
      code,
      checkJson(check, detailOf?.(check), isMuted(health, code)),
    ]),
  ),
  mutes: [...sortedEntries(health.mutes, byBytes)].map(([, mute]) => muteJson(mute)),
})

const checkJson = (check: HealthCheck, detail: Json | undefined, muted: boolean): JsonRecord => ({
  severity: healthStatusName(check.severity),
  summary: { message: check.summary, count: check.count },
  ...(detail === undefined ? {} : { detail }),
  muted,
})

const muteJson = (mute: HealthMute): JsonRecord => ({
  code: mute.code,
  ...(mute.ttl.sec === 0 ? {} : { ttl: printUtime(mute.ttl) }),
  sticky: mute.sticky,
  summary: mute.summary,
  count: mute.count,
})

/** The time until a mute expires: undefined for a mute without a TTL, empty for an expired one. */
const timeLeft = ({ ttl }: HealthMute, now: number): string | undefined => {
  if (ttl.sec === 0) return undefined
  const leftMs = msOfUtime(ttl) - now
  return leftMs > 0 ? printTimespan(leftMs) : ''
}

const printMute = (code: string, mute: HealthMute, now: number): string => {
  const left = timeLeft(mute, now)
  return left === undefined ? code : `${code}(${left === '' ? '0s' : left})`
}

/** Formats a mute like `(MUTED ttl 5m, STICKY) `. As in Ceph, ` ttl ` is missing for a mute that has just expired. */
const printMuted = (mute: HealthMute, now: number): string => {
  const left = timeLeft(mute, now)
  const ttl = left === undefined ? '' : left === '' ? '0s' : ` ttl ${left}`
  return `(MUTED${ttl}${mute.sticky ? ', STICKY' : ''}) `
}

/**
 * Formats the health like `HEALTH_WARN a; b (muted: C)`, without a newline.
 *
 * `first` separates the status from the summaries, `between` separates the summaries.
 */
export const printHealth = (health: Health, now: number, first = ' ', between = '; '): string => {
  const summaries = [...health.checks]
    .filter(([code]) => !isMuted(health, code))
    .map(([, check]) => check.summary)
  const mutes = sortedEntries(health.mutes, byBytes).map(([code, mute]) => printMute(code, mute, now))
  const parts = mutes.length === 0 ? summaries : [...summaries, `(muted: ${mutes.join(' ')})`]
  return healthStatusName(overallHealth(health)) + (parts.length === 0 ? '' : first + parts.join(between))
}

const SEVERITY_LABELS: ReadonlyMap<number, string> = new Map([
  [HEALTH.ERR, 'ERR'],
  [HEALTH.WARN, 'WRN'],
  [HEALTH.OK, 'OK'],
])

/** Prints the lines of `health detail` that follow the status line. */
export const printHealthDetail = (health: Health, now: number): string => {
  const lines = [...health.checks].flatMap(([code, check]) => {
    const mute = health.mutes.get(code)
    const muted = mute === undefined ? '' : printMuted(mute, now)
    const label = SEVERITY_LABELS.get(check.severity) ?? '???'
    return [`${muted}[${label}] ${code}: ${check.summary}`, ...check.detail.map((line) => `    ${line}`)]
  })
  return lines.map((line) => `${line}\n`).join('')
}
