/** The time by which keys rotate and tickets are issued. Unlike an expiry, neither can wait until the monitors' clocks agree again. */
import type { RotatingByService } from '#ceph/auth/key-server-data.ts'
import { currentExpiration } from '#ceph/auth/rotating-secrets.ts'
import { msOfUtime, type Utime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import type { Context } from '../contract.ts'
import { earliestNow, latestNow, type WallClock } from '../proposal/time.ts'
import type { AuthState } from './state.ts'

/** Records which services have other rotating keys in `after` than in `before`. */
export const withRotationTimes = (before: AuthState, after: AuthState, steadyMs: number): AuthState => {
  if (after === before) return after
  const times = [...after.keys.rotating].map(([service, { maxId }]) => {
    const isUnchanged = before.keys.rotating.get(service)?.maxId === maxId
    return [service, (isUnchanged ? before.rotatedMs.get(service) : undefined) ?? steadyMs] as const
  })
  return { ...after, rotatedMs: new Map(times) }
}

/** If the clocks disagree on whether a service's current key has expired, its keys advance by one after each ttl on the monotonic clock. */
export const rotationTime = (context: Context, service: number, ttlSeconds: number): Utime => {
  const { steadyMs, services } = context
  const secrets = services.auth.keys.rotating.get(service)
  const expiration = secrets && currentExpiration(secrets)
  if (expiration === undefined) return utimeOfMs(context.now)
  const isDisputed =
    earliestNow(context) < msOfUtime(expiration) && msOfUtime(expiration) <= latestNow(context)
  const ageMs = steadyMs - (services.auth.rotatedMs.get(service) ?? steadyMs)
  return isDisputed && ageMs >= 1000 * ttlSeconds ? expiration : utimeOfMs(earliestNow(context))
}

/** A ticket ends with the newest key at the latest. So an unconfirmed clock counts only up to the expiration of the current keys. */
export const ticketTimeMs = (clock: WallClock, rotating: RotatingByService): number => {
  if (clock.majorityTime === undefined) return clock.now
  const expirationsMs = [...rotating.values()]
    .flatMap((secrets) => currentExpiration(secrets) ?? [])
    .map(msOfUtime)
  return Math.max(
    earliestNow(clock),
    expirationsMs.reduce((a, b) => Math.min(a, b), clock.now),
  )
}
