/**
 * Fills in fields when an FSMap is proposed: `modified`, `btime` and, from release 18 on, fields that older MDSMaps lack.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::encode_pending, assign_quiesce_db_leader.
 */
import { byNumber, sortedEntries } from '#base/ordered.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import type { Filesystem, FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import { type MdsMap, DEFAULT_MDS_EXTRAS, type QuiesceDb } from '#ceph/map/fs-map/mds-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { Context } from '../contract.ts'

/** Sets the FSMap's `btime`, and `modified` and the release-specific fields of each file system that changed in this epoch. */
export const withTimestamps = ({ now, release }: Context, map: FsMap): FsMap => {
  const modified = utimeOfMs(now)
  const filesystems = [...map.filesystems].map(([fscid, fs]): readonly [number, Filesystem] => [
    fscid,
    fs.mdsMap.epoch === map.epoch ? { ...fs, mdsMap: withExtras(release, { ...fs.mdsMap, modified }) } : fs,
  ])
  return {
    ...map,
    filesystems: new Map(filesystems),
    ...(release >= SINCE.btimeAndQuiesce ? { btime: modified } : {}),
  }
}

const withExtras = (release: number, map: MdsMap): MdsMap => {
  if (release < SINCE.mdsMapExtras) return map
  const extras = map.extras ?? DEFAULT_MDS_EXTRAS
  return {
    ...map,
    extras: release >= SINCE.btimeAndQuiesce ? { ...extras, quiesceDb: buildQuiesceDb(map) } : extras,
  }
}

/** Returns qdb_cluster and qdb_leader: all active daemons are members, and the daemon with the lowest rank is the leader. */
const buildQuiesceDb = ({ up, mdsInfo }: MdsMap): QuiesceDb => {
  const activeGids = sortedEntries(up, byNumber)
    .map(([, gid]) => gid)
    .filter((gid) => mdsInfo.get(gid)?.state === MDS_STATE.ACTIVE)
  return { leader: activeGids[0] ?? 0n, members: new Set(activeGids) }
}
