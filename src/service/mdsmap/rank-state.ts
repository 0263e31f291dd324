/**
 * Applies the state that an MDS requests in its beacon: a step towards up:active, or a report that its rank has stopped or that the rank's
 * metadata is damaged. No daemon can take over a damaged rank until the rank is repaired.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::prepare_beacon; src/mds/FSMap.cc FSMap::damaged.
 */
import { expectDefined } from '#base/assert.ts'
import {
  withDaemon,
  withDamagedRank,
  withItem,
  withMdsMap,
  withoutItem,
  withStoppedRank,
} from '#ceph/map/fs-map/fs-map-change.ts'
import { filesystemOfDaemon } from '#ceph/map/fs-map/fs-map-query.ts'
import { MDS_RANK_NONE, MDS_STATE, type MdsInfo } from '#ceph/map/fs-map/mds-info.ts'
import { standbyReplayOf, daemonOfRank } from '#ceph/map/fs-map/mds-map-query.ts'
import type { MMDSBeacon } from '#ceph/message/mds-beacon.ts'
import type { ServicePendings, Context } from '../contract.ts'
import { withAddrsBlocklisted } from '../osdmap/osd/fence.ts'
import { withFsMap } from './fs-command.ts'
import { blocklistExpiryOf, withDaemonFailed } from './remove-daemon.ts'
import { isValidTransition } from './transition.ts'

export type StateChange =
  | { readonly _tag: 'Refused' }
  /** `Left`: the daemon is no longer in the map. */
  | {
      readonly _tag: 'Changed' | 'Left'
      readonly pendings: ServicePendings
      /** Lines for the cluster log. */
      readonly log: readonly string[]
    }

const REFUSED: StateChange = { _tag: 'Refused' }

export const changeState = (
  context: Context,
  pendings: ServicePendings,
  info: MdsInfo,
  { state, seq }: MMDSBeacon,
): StateChange => {
  const { map } = pendings.mdsmap
  const { gid, name, rank } = info
  // A laggy daemon may send another beacon with the state up:boot.
  const keepsState = info.state === state || state === MDS_STATE.BOOT
  if (keepsState)
    return {
      _tag: 'Changed',
      pendings: withFsMap(pendings, withDaemon(map, gid, { stateSeq: seq })),
      log: [],
    }
  if (rank === MDS_RANK_NONE) return REFUSED
  if (state === MDS_STATE.DAMAGED)
    return { _tag: 'Changed', pendings: withDamage(context, pendings, info), log: [] }
  if (!isValidTransition(info.state, state)) return REFUSED
  const { fsName, in: ranks } = expectDefined(
    filesystemOfDaemon(map, gid),
    `file system of MDS ${gid}`,
  ).mdsMap
  // Differs (safe): an MDS rank that has a standby-replay daemon can finish stopping; the monitor of Ceph 16 may crash then.
  if (state === MDS_STATE.STOPPED)
    return {
      _tag: 'Left',
      pendings: withFsMap(pendings, withStoppedRank(map, gid)),
      log: [
        `daemon mds.${name} finished stopping rank ${rank} in filesystem ${fsName}` +
          ` (now has ${ranks.size - 1} ranks)`,
      ],
    }
  return {
    _tag: 'Changed',
    pendings: withFsMap(pendings, withDaemon(map, gid, { state, stateSeq: seq })),
    log:
      state === MDS_STATE.ACTIVE
        ? [`daemon mds.${name} is now active in filesystem ${fsName} as rank ${rank}`]
        : [],
  }
}

// Marks a rank as damaged. Its holder and its standby-replay daemon are both removed, no matter which of them reports the damage.
const withDamage = (context: Context, pendings: ServicePendings, { gid, rank }: MdsInfo): ServicePendings => {
  const { fscid, mdsMap } = expectDefined(
    filesystemOfDaemon(pendings.mdsmap.map, gid),
    `file system of MDS ${gid}`,
  )
  const holder = daemonOfRank(mdsMap, rank)
  const standbyReplay = standbyReplayOf(mdsMap, rank)
  const withoutStandbyReplay =
    standbyReplay === undefined ? pendings : withDaemonFailed(context, pendings, standbyReplay.gid)
  const { map } = withoutStandbyReplay.mdsmap
  if (holder !== undefined) {
    const osdmap = withAddrsBlocklisted(withoutStandbyReplay.osdmap, holder.addrs, blocklistExpiryOf(context))
    return withFsMap({ ...withoutStandbyReplay, osdmap }, withDamagedRank(map, holder.gid, osdmap.inc.epoch))
  }
  const { failed, damaged } = expectDefined(map.filesystems.get(fscid), `file system ${fscid}`).mdsMap
  const ranks = { failed: withoutItem(failed, rank), damaged: withItem(damaged, rank) }
  return withFsMap(withoutStandbyReplay, withMdsMap(map, fscid, ranks))
}
