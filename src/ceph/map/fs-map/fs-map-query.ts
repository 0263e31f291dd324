/**
 * Queries on the fsmap: file systems by name, daemons by global id, and which daemon can take a rank.
 * Source: ceph src/mds/FSMap.h, FSMap.cc.
 */
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { isWriteableBy } from '#ceph/codec/type/compat-set.ts'
import type { Filesystem, FsMap } from './fs-map.ts'
import { FSCID_NONE, type MdsInfo } from './mds-info.ts'
import { MDSMAP_FLAG } from './mds-map.ts'
import { standbyReplayOf, hasFlag, isFrozen, isLaggy } from './mds-map-query.ts'

export const findFilesystemByName = ({ filesystems }: FsMap, name: string): Filesystem | undefined =>
  [...filesystems.values()].find((fs) => fs.mdsMap.fsName === name)

/** The file system in which a daemon holds a rank or is in standby-replay; undefined for a standby daemon. */
export const filesystemOfDaemon = ({ filesystems, mdsRoles }: FsMap, gid: bigint): Filesystem | undefined =>
  filesystems.get(mdsRoles.get(gid) ?? FSCID_NONE)

export const daemonOf = (map: FsMap, gid: bigint): MdsInfo | undefined =>
  map.standbyDaemons.get(gid) ?? filesystemOfDaemon(map, gid)?.mdsMap.mdsInfo.get(gid)

/** All daemons, sorted by global id. */
export const allDaemons = ({ standbyDaemons, filesystems }: FsMap): readonly MdsInfo[] =>
  sortedEntries(
    new Map([...standbyDaemons, ...[...filesystems.values()].flatMap((fs) => [...fs.mdsMap.mdsInfo])]),
    byBigint,
  ).map(([, info]) => info)

export const findDaemonByName = (map: FsMap, name: string): MdsInfo | undefined =>
  allDaemons(map).find((info) => info.name === name)

/**
 * Whether a daemon with more compat features may join the file system. It may if no other daemon would have to support these features.
 * Source: ceph src/mds/FSMap.h is_upgradeable.
 */
const isUpgradeable = ({ mdsMap }: Filesystem): boolean =>
  // Differs (accepts): in every release, a newer MDS may join a file system whose ranks are all down; Ceph allows that since 17.2.7.
  mdsMap.in.size === 0 ||
  (!hasFlag(mdsMap, MDSMAP_FLAG.ALLOW_STANDBY_REPLAY) && (mdsMap.in.size === 1 || mdsMap.up.size === 0))

/**
 * Finds a standby daemon that can serve `fs`. In order of preference: a daemon whose mds_join_fs is `fs`, a daemon without mds_join_fs,
 * or, if `fs` allows it, a daemon that prefers another file system.
 */
export const availableStandby = ({ standbyDaemons }: FsMap, fs: Filesystem): MdsInfo | undefined => {
  const { compat } = fs.mdsMap
  const candidates = sortedEntries(standbyDaemons, byBigint)
    .map(([, info]) => info)
    .filter(
      (info) =>
        !isLaggy(info) &&
        !isFrozen(info) &&
        isWriteableBy(compat, info.compat) &&
        (isUpgradeable(fs) || isWriteableBy(info.compat, compat)),
    )
  return (
    candidates.find((info) => info.joinFscid === fs.fscid) ??
    candidates.findLast((info) => info.joinFscid === FSCID_NONE) ??
    (hasFlag(fs.mdsMap, MDSMAP_FLAG.REFUSE_STANDBY_FOR_ANOTHER_FS) ? undefined : candidates[0])
  )
}

/**
 * The daemon that takes over `rank`: its standby-replay daemon, else a standby daemon. While the standby-replay daemon is frozen, no daemon
 * takes over.
 */
export const replacementFor = (map: FsMap, fs: Filesystem, rank: number): MdsInfo | undefined => {
  const standbyReplay = standbyReplayOf(fs.mdsMap, rank)
  if (standbyReplay === undefined) return availableStandby(map, fs)
  return isFrozen(standbyReplay) ? undefined : standbyReplay
}

/** Whether a file system keeps its metadata or data in the pool. Source: ceph src/mds/FSMap.cc FSMap::pool_in_use. */
export const isPoolInUse = (map: FsMap, pool: bigint): boolean =>
  [...map.filesystems.values()].some(
    ({ mdsMap }) => mdsMap.metadataPool === pool || mdsMap.dataPools.includes(pool),
  )
