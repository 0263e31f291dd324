/** MON_DISK_SLOW: monitors whose disks keep stalling, or delay the commits of the others. */
import { byBytes, sortedEntries } from '../../base/ordered.ts'
import { HEALTH, type HealthCheck } from '../../codec/type/health.ts'
import { describeLateMember, type LateMember } from './late-member.ts'

/** Monitor name → its disk status. `heardMs` is the `awakeMs` when the monitor last reported that status. */
export type SlowDisks = ReadonlyMap<
  string,
  { readonly status: 'slow' | 'withdrawn'; readonly heardMs: number }
>

const DESCRIPTIONS = {
  well: 'has a fast disk again',
  slow: 'has a slow disk: its syncs take long, and commits wait for every member of the quorum',
  withdrawn: 'has left the quorum until its disk is fast again: its syncs keep stalling',
}

/** A description of a disk status, phrased to follow the monitor's name. */
export const describeDisk = (status: keyof typeof DESCRIPTIONS): string => DESCRIPTIONS[status]

/** The description of each slow disk, by its monitor's name. */
export const describeSlowDisks = (
  disks: SlowDisks,
  late: readonly LateMember[],
): ReadonlyMap<string, string> =>
  new Map([
    ...[...disks].map(([name, { status }]) => [name, `mon.${name} ${describeDisk(status)}`] as const),
    ...late
      .filter(({ cause }) => cause === 'disk')
      .map((member) => [member.name, describeLateMember(member)] as const),
  ])

export const slowDiskHealth = (
  disks: SlowDisks,
  late: readonly LateMember[],
): readonly (readonly [code: string, check: HealthCheck])[] => {
  const slow = sortedEntries(describeSlowDisks(disks, late), byBytes)
  if (slow.length === 0) return []
  const names = slow.map(([name]) => name).join()
  const summary = slow.length === 1 ? `mon ${names} has a slow disk` : `mons ${names} have slow disks`
  const detail = slow.map(([, text]) => text)
  return [['MON_DISK_SLOW', { severity: HEALTH.WARN, summary, detail, count: BigInt(slow.length) }]]
}
