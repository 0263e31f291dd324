/**
 * Clears health mutes. A mute ends when its TTL expires. Unless it is sticky, it also ends when its check clears, when the check's count
 * rises or, for a check without a count, when the summary changes.
 *
 * Source: ceph src/mon/HealthMonitor.cc HealthMonitor::check_mutes.
 */
import { withEntry, withoutEntry } from '#base/ordered.ts'
import type { HealthCheck, HealthCheckMap, HealthMute } from '#ceph/codec/type/health.ts'
import { compareUtime, printUtime, utimeOfMs } from '#ceph/codec/type/utime.ts'

export type Mutes = ReadonlyMap<string, HealthMute>

/** Returns the remaining mutes (`mutes` itself if nothing changed), and a cluster log line for each cleared mute. */
export const checkMutes = (
  mutes: Mutes,
  checks: HealthCheckMap,
  now: number,
): { readonly mutes: Mutes; readonly lines: readonly string[] } => {
  let remaining = mutes
  const lines: string[] = []
  for (const [code, mute] of mutes) {
    const check = checks.get(code)
    const reason = clearReason(mute, check, now)
    if (reason !== undefined) {
      remaining = withoutEntry(remaining, code)
      lines.push(`Health alert mute ${code} cleared (${reason})`)
    } else if (!mute.sticky && check !== undefined && check.count < mute.count)
      remaining = withEntry(remaining, code, { ...mute, count: check.count })
  }
  return { mutes: remaining, lines }
}

const clearReason = (mute: HealthMute, check: HealthCheck | undefined, now: number): string | undefined => {
  if (mute.ttl.sec !== 0 && compareUtime(mute.ttl, utimeOfMs(now)) <= 0)
    return `passed TTL ${printUtime(mute.ttl)}`
  if (mute.sticky) return undefined
  if (check === undefined) return 'health alert cleared'
  // A check without a count is compared by its summary.
  if (mute.count === 0n) return mute.summary === check.summary ? undefined : 'summary changed'
  return check.count > mute.count ? `count increased from ${mute.count} to ${check.count}` : undefined
}
