/**
 * Guards against failing a daemon whose replacement would be slow, because the successor must first read a long journal or fill a large
 * cache.
 *
 * Source: ceph src/mon/FSCommands.cc FailHandler, src/mon/MDSMonitor.cc MDSMonitor::filesystem_command.
 */
import { ERRNO } from '#ceph/errno.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { Context } from '../contract.ts'
import { type Outcome, refuse } from './outcome.ts'

// The metric types of MDS_TRIM and MDS_CACHE_OVERSIZED in a beacon.
const RISKY_METRICS: ReadonlySet<number> = new Set([1, 11])

/** Returns a refusal if a daemon has one of these warnings and the user has not confirmed; otherwise undefined. */
export const riskyFailRefusal = (
  { services, release }: Context,
  gids: Iterable<bigint>,
  isConfirmed: boolean,
): Outcome | undefined => {
  if (isConfirmed || release < SINCE.confirmedMdsFail) return undefined
  const { health } = services.mdsmap
  const isAtRisk = [...(release < SINCE.failedMdsOnly ? health.keys() : gids)].some((gid) =>
    (health.get(gid) ?? []).some(({ type }) => RISKY_METRICS.has(type)),
  )
  return isAtRisk
    ? refuse(
        ERRNO.EPERM,
        'MDS has one of two health warnings which could extend recovery: MDS_TRIM or MDS_CACHE_OVERSIZED.' +
          ' MDS failover is not recommended since it might cause unexpected file system unavailability.' +
          ' If you wish to proceed, pass --yes-i-really-mean-it',
      )
    : undefined
}
