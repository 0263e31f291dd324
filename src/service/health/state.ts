/** Committed state and pending change of the health service. */
import { type HealthCheckMap, type HealthMute, NO_HEALTH_CHECKS } from '#ceph/codec/type/health.ts'
import type { Committed } from '../proposal/committed.ts'
import type { Netsplits } from './netsplit.ts'
import type { Versions } from './old-version.ts'

export interface HealthState extends Committed {
  /** Each monitor's checks of itself, by rank. */
  readonly quorumChecks: ReadonlyMap<number, HealthCheckMap>
  /** The leader's checks of the quorum. */
  readonly leaderChecks: HealthCheckMap
  readonly mutes: ReadonlyMap<string, HealthMute>
}

export interface HealthPending {
  readonly version: bigint
  readonly quorumChecks: ReadonlyMap<number, HealthCheckMap>
  readonly leaderChecks: HealthCheckMap
  readonly mutes: ReadonlyMap<string, HealthMute>
  /** The leader's in-memory record of disconnected monitor pairs; not proposed. */
  readonly netsplits: Netsplits
  /** The leader's in-memory record of the daemons' versions; not proposed. */
  readonly versions: Versions
  /** When the grace period of MON_DOWN started, on the `steadyMs` clock; not proposed. */
  readonly incompleteSinceMs?: number | undefined
}

export const INITIAL_HEALTH_STATE: HealthState = {
  firstCommitted: 0n,
  lastCommitted: 0n,
  quorumChecks: new Map(),
  leaderChecks: NO_HEALTH_CHECKS,
  mutes: new Map(),
}
