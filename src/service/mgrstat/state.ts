/** Committed state and pending change of the mgrstat service. */
import type { HealthCheckMap } from '#ceph/codec/type/health.ts'
import type { PoolAvailabilities } from '#ceph/codec/type/pool-availability.ts'
import type { ProgressEvents } from '#ceph/codec/type/progress-event.ts'
import { EMPTY_PG_MAP_DIGEST, type PgMapDigest } from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import { EMPTY_SERVICE_MAP, type ServiceMap } from '#ceph/map/service-map.ts'
import type { Committed } from '../proposal/committed.ts'

export interface MgrstatState extends Committed {
  readonly digest: PgMapDigest
  readonly serviceMap: ServiceMap
  readonly progressEvents: ProgressEvents
  /** How long each pool was available; from release 20 on. */
  readonly poolAvailability?: PoolAvailabilities
}

export interface MgrstatPending {
  /** The manager's health checks. */
  readonly healthChecks: HealthCheckMap
  readonly version: bigint
  readonly digest: PgMapDigest
  readonly serviceMap: ServiceMap
  readonly progressEvents: ProgressEvents
  readonly poolAvailability?: PoolAvailabilities
}

export const INITIAL_MGRSTAT_STATE: MgrstatState = {
  firstCommitted: 0n,
  lastCommitted: 0n,
  digest: EMPTY_PG_MAP_DIGEST,
  serviceMap: EMPTY_SERVICE_MAP,
  progressEvents: new Map(),
}
