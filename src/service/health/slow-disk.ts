/** MON_DISK_SLOW: monitors whose disks hang, keep stalling, or delay the commits of the others. */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import { describeLateMember } from './late-member.ts'
import type { PeerFaults } from './peer-findings.ts'
import { describeStall } from './stall.ts'

export const describeHungDisk = (name: string): string =>
  `the disk of mon.${name} hangs: an fsync has lasted for longer than its timeout`

/** The worst fault of each disk, by its monitor's name. */
export const describeSlowDisks = ({ late, stalls, hungDisks }: PeerFaults): ReadonlyMap<string, string> =>
  new Map([
    ...late
      .filter(({ cause }) => cause === 'disk')
      .map((member) => [member.name, describeLateMember(member)] as const),
    ...stalls
      .filter(({ cause, isRepeated }) => cause === 'disk' && isRepeated)
      .map((stall) => [stall.name, describeStall(stall)] as const),
    ...hungDisks.map((name) => [name, describeHungDisk(name)] as const),
  ])

export const slowDiskHealth = (
  faults: PeerFaults,
): readonly (readonly [code: string, check: HealthCheck])[] => {
  const slow = sortedEntries(describeSlowDisks(faults), byBytes)
  if (slow.length === 0) return []
  const names = slow.map(([name]) => name).join()
  const summary = slow.length === 1 ? `mon ${names} has a slow disk` : `mons ${names} have slow disks`
  const detail = slow.map(([, text]) => text)
  return [['MON_DISK_SLOW', { severity: HEALTH.WARN, summary, detail, count: BigInt(slow.length) }]]
}
