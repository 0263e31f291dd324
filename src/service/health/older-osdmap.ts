/** The health check for OSDs that have a newer osdmap than the monitors; monitor/commit/osds-ahead.ts finds such OSDs. */
import { byNumber, sortedEntries } from '#base/ordered.ts'
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import type { Context } from '../contract.ts'

/** Maps the id of each OSD that is ahead of the monitors to its osdmap epoch. */
export type OsdsAhead = ReadonlyMap<number, number>

const LISTED_OSDS_MAX = 20

/** The summary of the health check. */
export const olderOsdmapSummary = (ahead: OsdsAhead, epoch: number): string => {
  const [[osd, osdEpoch] = [0, 0], ...others] = sortedEntries(ahead, byNumber)
  const newest = [...ahead.values()].reduce((highest, each) => Math.max(highest, each), 0)
  return others.length === 0
    ? `osd.${osd} has osdmap ${osdEpoch}, but the monitors are at epoch ${epoch}`
    : `${ahead.size} OSDs have newer osdmaps (up to epoch ${newest}), but the monitors are at epoch ${epoch}`
}

export const olderOsdmapCheck = ({
  osdsAhead,
  services,
}: Context): readonly (readonly [code: string, check: HealthCheck])[] => {
  if (osdsAhead.size === 0) return []
  const sorted = sortedEntries(osdsAhead, byNumber)
  const check = {
    severity: HEALTH.ERR,
    summary: olderOsdmapSummary(osdsAhead, services.osdmap.map.epoch),
    detail: [
      ...sorted.slice(0, LISTED_OSDS_MAX).map(([osd, epoch]) => `osd.${osd} has osdmap ${epoch}`),
      'Changes to the osdmap are blocked: the OSDs would follow the older map and delete any pools missing from it.',
      'Was the store restored from a backup, or a disk rolled back? Bring it up to date from the OSDs.',
      `To discard the changes that only these OSDs have: ceph config set mon monclave_accept_older_osdmap ${sorted.map(([osd]) => osd).join(',')}`,
    ],
    count: BigInt(osdsAhead.size),
  }
  return [['MON_OSDMAP_OLDER_THAN_OSD', check]]
}
