/**
 * Gathers all health checks from the store, so that all monitors report the same health. Each service writes its own checks with its map,
 * and the health service writes the rest.
 *
 * Source: ceph src/mon/HealthMonitor.cc gather_all_health_checks.
 */
import * as E from 'fp-ts/lib/Either.js'
import { memoize } from '#base/memo.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodeHealthCheckMap, type HealthCheckMap, NO_HEALTH_CHECKS } from '#ceph/codec/type/health.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { SERVICE_ORDER, type ServiceName, type Context } from '../contract.ts'
import { type Health, mergeHealth } from './status.ts'

export const gatherHealth = ({ store }: Pick<Context, 'store'>): HealthCheckMap =>
  mergeHealth(SERVICE_ORDER.map((name) => storedHealth(store, name)))

/** The current checks, and the mutes. */
export const healthOf = (context: Context): Health => ({
  checks: gatherHealth(context),
  mutes: context.services.health.mutes,
})

interface DecodedChecks {
  readonly bytes: Buffer
  readonly checks: HealthCheckMap
}

// Caches the last decoded checks of each service: they are read at every commit and tick, and can have a line for each down OSD.
const lastDecoded = memoize((_: typeof SERVICE_ORDER) => new Map<ServiceName, DecodedChecks>())

/** The checks that one service has committed. */
export const storedHealth = (store: StoreView, name: ServiceName): HealthCheckMap => {
  const bytes = store.get('health', name)
  if (bytes === undefined) return NO_HEALTH_CHECKS
  const last = lastDecoded(SERVICE_ORDER).get(name)
  if (last?.bytes.equals(bytes) === true) return last.checks
  const decoded = decodeFrom(decodeHealthCheckMap, bytes)
  const checks = E.isRight(decoded) ? decoded.right : NO_HEALTH_CHECKS
  lastDecoded(SERVICE_ORDER).set(name, { bytes, checks })
  return checks
}
