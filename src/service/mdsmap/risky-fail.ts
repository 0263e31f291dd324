/**
 * Daemons whose replacement takes long: the successor must read a long journal or fill a large cache before it serves.
 *
 * Differs (accepts): `mds fail` and `fs fail` need confirmation only for warnings of the daemons that they fail; in Ceph 18, of any.
 * Source: ceph src/mon/FSCommands.cc FailHandler, src/mon/MDSMonitor.cc MDSMonitor::filesystem_command.
 */
import { SINCE } from '../../map/release-rule.ts'
import type { Context } from '../contract.ts'
import { ERRNO } from '../errno.ts'
import { type Outcome, refused } from './outcome.ts'

// Numbers of MDS_TRIM and MDS_CACHE_OVERSIZED in a beacon.
const RISKY: ReadonlySet<number> = new Set([1, 11])

/** Undefined when the daemons may be failed at once. */
export const whyNotFailed = (
  { committed, release }: Context,
  gids: Iterable<bigint>,
  sure: boolean,
): Outcome | undefined => {
  if (sure || release < SINCE.confirmedMdsFail) return undefined
  const { health } = committed.mdsmap
  const isAtRisk = [...gids].some((gid) => (health.get(gid) ?? []).some(({ type }) => RISKY.has(type)))
  return isAtRisk
    ? refused(
        ERRNO.EPERM,
        'MDS has one of two health warnings which could extend recovery: MDS_TRIM or MDS_CACHE_OVERSIZED.' +
          ' MDS failover is not recommended since it might cause unexpected file system unavailability.' +
          ' If you wish to proceed, pass --yes-i-really-mean-it',
      )
    : undefined
}
