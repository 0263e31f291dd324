/** MON_DISK_SLOW: monitors whose disks hang, or need much longer for an fsync than a commit should take. */
import { byBytes, sortedEntries } from '../../base/ordered.ts'
import { HEALTH, type HealthCheck } from '../../codec/type/health.ts'

/** Monitor name → its disk status. `heardMs` is the `awakeMs` when the monitor last reported that status. */
export type SlowDisks = ReadonlyMap<
  string,
  { readonly status: 'slow' | 'withdrawn'; readonly heardMs: number }
>

const DESCRIPTIONS = {
  well: 'has a fast disk again',
  slow: 'has a slow disk: its syncs take long, and commits wait for every member of the quorum',
  withdrawn:
    'has left the quorum until its disk is fast again: its syncs hang or take much longer than those of the others',
}

/** A description of a disk status, phrased to follow the monitor's name. */
export const describeDisk = (status: keyof typeof DESCRIPTIONS): string => DESCRIPTIONS[status]

export const slowDiskHealth = (
  disks: SlowDisks,
): readonly (readonly [code: string, check: HealthCheck])[] => {
  if (disks.size === 0) return []
  const slow = sortedEntries(disks, byBytes)
  const names = slow.map(([name]) => name).join()
  const summary = slow.length === 1 ? `mon ${names} has a slow disk` : `mons ${names} have slow disks`
  const detail = slow.map(([name, { status }]) => `mon.${name} ${describeDisk(status)}`)
  return [['MON_DISK_SLOW', { severity: HEALTH.WARN, summary, detail, count: BigInt(slow.length) }]]
}
