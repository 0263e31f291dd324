/**
 * The store operations common to all services' proposals, in the order in which Ceph writes them: the version, then last_committed, then
 * first_committed if it is not set yet.
 *
 * Source: ceph src/mon/PaxosService.h put_version, put_last_committed, put_version_full, put_version_latest_full.
 */
import { encodeHealthCheckMap, type HealthCheckMap } from '#ceph/codec/type/health.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { put, putU64, type Op } from '#ceph/store/transaction.ts'
import type { ServiceName, Context } from '../contract.ts'

/** Writes `<service>/last_committed`, and also first_committed for the service's first version. */
export const putLastCommitted = (context: Context, service: ServiceName, version: bigint): readonly Op[] => [
  putU64(service, 'last_committed', version),
  ...(context.services[service].firstCommitted === 0n ? [putU64(service, 'first_committed', version)] : []),
]

/** Writes `bytes` to `<service>/<version>`, and then updates the version counters. */
export const putVersion = (
  context: Context,
  service: ServiceName,
  version: bigint,
  bytes: Buffer,
): readonly Op[] => [put(service, version.toString(), bytes), ...putLastCommitted(context, service, version)]

/** Writes `<service>/full_<version>` and full_latest. */
export const putFull = (service: ServiceName, version: bigint, bytes: Buffer): readonly Op[] => [
  put(service, `full_${version}`, bytes),
  putU64(service, 'full_latest', version),
]

/** Writes the service's health checks to `health/<service>`. Source: PaxosService::encode_health. */
export const putHealth = (service: ServiceName, checks: HealthCheckMap): Op =>
  put(
    'health',
    service,
    toBytes((w) => encodeHealthCheckMap(w, checks)),
  )

/** `putHealth` for a service without health checks: an empty map from release 20 on, nothing before. */
export const putNoHealth = ({ release }: Context, service: ServiceName): readonly Op[] =>
  release >= SINCE.emptyHealthStored ? [putHealth(service, new Map())] : []

/**
 * Whether the next proposal stashes a full copy of the committed state: none exists, the last one is about to be
 * trimmed, or it is more than paxos_stash_full_interval versions old.
 *
 * Source: ceph src/mon/PaxosService.cc PaxosService::should_stash_full.
 */
export const shouldStashFull = (context: Context, service: ServiceName, trimTo: bigint): boolean => {
  const { store, options, services } = context
  const latestFull = store.u64(service, 'full_latest')
  return (
    latestFull === 0n ||
    (trimTo > 0n && latestFull <= trimTo) ||
    services[service].lastCommitted - latestFull > BigInt(options.int('paxos_stash_full_interval'))
  )
}
