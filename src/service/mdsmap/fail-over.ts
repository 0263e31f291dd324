/**
 * Replaces MDS daemons that have stopped sending beacons or have failed.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::tick, drop_mds, maybe_promote_standby.
 */
import { byBigint, byNumber } from '#base/ordered.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import type { Filesystem } from '#ceph/map/fs-map/fs-map.ts'
import { assignRank, withDaemon } from '#ceph/map/fs-map/fs-map-change.ts'
import { daemonOf, filesystemOfDaemon, replacementFor } from '#ceph/map/fs-map/fs-map-query.ts'
import { MDS_STATE, type MdsInfo } from '#ceph/map/fs-map/mds-info.ts'
import { isFrozen, isJoinable, isLaggy } from '#ceph/map/fs-map/mds-map-query.ts'
import type { Context } from '../contract.ts'
import { deadlineOf } from '../message/beacon-timeout.ts'
import { withFsMap } from './fs-command.ts'
import { pendingFsMap, foldFilesystems, withLogLine, type TickProgress, type TickStep } from './progress.ts'
import { withDaemonFailed } from './remove-daemon.ts'
import { mayReplace, mdsGrace } from './timeout.ts'

/** Marks daemons whose beacons have timed out as laggy, and removes them; one with a rank only if a standby can take over. */
export const replaceTimedOut: TickStep = (context, progress) => {
  const { leaderState } = progress.pendings.mdsmap
  const grace = mdsGrace(context, leaderState)
  const silent = [...leaderState.watches]
    .filter(([, watch]) => context.steadyMs >= deadlineOf(context, grace, watch))
    .map(([gid]) => gid)
    .sort(byBigint)
  const withLaggyMarked = silent.reduce((next, gid) => {
    const map = pendingFsMap(next)
    const info = daemonOf(map, gid)
    if (info === undefined || isLaggy(info)) return next
    const laggy = withDaemon(map, gid, { laggySince: utimeOfMs(context.now) })
    return { ...next, pendings: withFsMap(next.pendings, laggy) }
  }, progress)
  if (!mayReplace(context, leaderState)) return withLaggyMarked
  // Silent daemons without their own rank are dropped first, so that none of them takes over a rank.
  const holdsRank = (gid: bigint): number => {
    const info = daemonOf(pendingFsMap(withLaggyMarked), gid)
    return info !== undefined && info.rank >= 0 && info.state !== MDS_STATE.STANDBY_REPLAY ? 1 : 0
  }
  return [...silent]
    .sort((a, b) => holdsRank(a) - holdsRank(b))
    .reduce((next, gid) => dropTimedOut(context, next, gid), withLaggyMarked)
}

const dropTimedOut = (context: Context, progress: TickProgress, gid: bigint): TickProgress => {
  const map = pendingFsMap(progress)
  const info = daemonOf(map, gid)
  if (info === undefined || isFrozen(info)) return progress
  const dropped = replaceDaemon(context, progress, info, filesystemOfDaemon(map, gid))
  return dropped === progress
    ? progress
    : withLogLine(
        dropped,
        dropped.pendings,
        `MDS daemon mds.${info.name} is removed because it is dead or otherwise unavailable.`,
      )
}

/** Fails a daemon and gives its rank to a standby. A daemon that holds a rank is kept if no standby can take over. */
export const replaceDaemon = (
  context: Context,
  progress: TickProgress,
  info: MdsInfo,
  fs: Filesystem | undefined,
): TickProgress => {
  const { gid, name, rank, state } = info
  if (fs === undefined || state === MDS_STATE.STANDBY_REPLAY)
    return { ...progress, pendings: withDaemonFailed(context, progress.pendings, gid) }
  const next = replacementFor(pendingFsMap(progress), fs, rank)
  if (next === undefined || !isJoinable(fs.mdsMap)) return progress
  const failed = withDaemonFailed(context, progress.pendings, gid)
  const withRankAssigned = withFsMap(failed, assignRank(failed.mdsmap.map, next.gid, fs.fscid, rank))
  const text = `Replacing daemon mds.${name} as rank ${rank} with standby daemon mds.${next.name}`
  return withLogLine(progress, withRankAssigned, text, 'warn')
}

/** Assigns standbys to failed ranks. */
export const assignFailedRanks: TickStep = (_context, progress) =>
  foldFilesystems(progress, (next, { fscid, mdsMap }) =>
    isJoinable(mdsMap)
      ? [...mdsMap.failed].sort(byNumber).reduce((before, rank) => {
          const map = pendingFsMap(before)
          const fs = map.filesystems.get(fscid)
          const standby = fs === undefined ? undefined : replacementFor(map, fs, rank)
          if (standby === undefined) return before
          const text = `Standby daemon mds.${standby.name} assigned to filesystem ${mdsMap.fsName} as rank ${rank}`
          return withLogLine(
            before,
            withFsMap(before.pendings, assignRank(map, standby.gid, fscid, rank)),
            text,
          )
        }, next)
      : next,
  )
