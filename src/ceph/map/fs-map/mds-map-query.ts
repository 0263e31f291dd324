/** Queries on the map of one file system. Source: ceph src/mds/MDSMap.h, MDSMap.cc. */
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { MDS_STATE, type MdsInfo } from './mds-info.ts'
import { MDSMAP_FLAG, type MdsMap } from './mds-map.ts'

/** Bit of mds_info_t.flags: the monitors do not give this daemon another role. */
export const MDS_FROZEN = 1n

export const isLaggy = ({ laggySince }: MdsInfo): boolean =>
  laggySince.sec !== UTIME_ZERO.sec || laggySince.nsec !== UTIME_ZERO.nsec

export const isFrozen = ({ flags }: MdsInfo): boolean => (flags & MDS_FROZEN) !== 0n

/** Whether the daemon has taken over a rank and is not active yet: replay, resolve, reconnect, rejoin or clientreplay. */
const isRecovering = ({ state }: MdsInfo): boolean =>
  state >= MDS_STATE.REPLAY && state <= MDS_STATE.CLIENTREPLAY

export const hasFlag = ({ flags }: MdsMap, flag: number): boolean => (flags & flag) !== 0

export const isJoinable = (map: MdsMap): boolean => !hasFlag(map, MDSMAP_FLAG.NOT_JOINABLE)

export const countInState = ({ mdsInfo }: MdsMap, state: number): number =>
  [...mdsInfo.values()].filter((info) => info.state === state).length

/** Whether a rank is down or recovering. */
export const isDegraded = ({ failed, damaged, mdsInfo }: MdsMap): boolean =>
  failed.size > 0 || damaged.size > 0 || [...mdsInfo.values()].some(isRecovering)

/** Whether ranks can be added or removed: none is down, recovering, being created, starting or stopping. */
export const isResizeable = (map: MdsMap): boolean =>
  !isDegraded(map) &&
  [MDS_STATE.CREATING, MDS_STATE.STARTING, MDS_STATE.STOPPING].every((s) => countInState(map, s) === 0)

/** The daemon that serves a rank. */
export const daemonOfRank = ({ up, mdsInfo }: MdsMap, rank: number): MdsInfo | undefined => {
  const gid = up.get(rank)
  return gid === undefined ? undefined : mdsInfo.get(gid)
}

/** The standby-replay daemon of a rank. */
export const standbyReplayOf = ({ mdsInfo }: MdsMap, rank: number): MdsInfo | undefined =>
  [...mdsInfo.values()].find((info) => info.rank === rank && info.state === MDS_STATE.STANDBY_REPLAY)

export const isFollowable = (map: MdsMap, rank: number): boolean => {
  const daemon = daemonOfRank(map, rank)
  return daemon !== undefined && !isRecovering(daemon) && standbyReplayOf(map, rank) === undefined
}

/** How many standby daemons the file system lacks when `standbys` daemons are available to all file systems. */
export const missingStandbys = (map: MdsMap, standbys: number): number =>
  Math.max(0, map.standbyCountWanted - standbys - countInState(map, MDS_STATE.STANDBY_REPLAY))
