/**
 * Parses a command argument that identifies a rank (`0`, `cephfs:0` or `1:0`) or a daemon (by rank, global id or name).
 *
 * Source: ceph src/mds/FSMap.cc FSMap::parse_role; src/mon/MDSMonitor.cc MDSMonitor::gid_from_arg.
 */
import * as E from 'fp-ts/lib/Either.js'
import { parseInteger } from '#ceph/config/parse-number.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { Filesystem, FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { findDaemonByName, daemonOf, findFilesystemByName } from '#ceph/map/fs-map/fs-map-query.ts'
import type { MdsInfo } from '#ceph/map/fs-map/mds-info.ts'
import { daemonOfRank } from '#ceph/map/fs-map/mds-map-query.ts'
import { type Outcome, refuse } from './outcome.ts'

interface Role {
  readonly fs: Filesystem
  readonly rank: number
}

export const parseRole = (map: FsMap, text: string): E.Either<Outcome, Role> => {
  const colon = text.indexOf(':')
  const fs = colon < 0 ? map.filesystems.get(map.legacyClientFscid) : filesystemOf(map, text.slice(0, colon))
  if (fs === undefined)
    return E.left(refuse(ERRNO.ENOENT, colon < 0 ? 'No filesystem selected' : 'Invalid filesystem'))
  const rankText = text.slice(colon + 1)
  const rank = parseInteger(rankText)
  if (E.isLeft(rank) || rank.right < 0n) return E.left(refuse(ERRNO.EINVAL, `Invalid rank '${rankText}'`))
  return fs.mdsMap.in.has(Number(rank.right))
    ? E.right({ fs, rank: Number(rank.right) })
    : E.left(refuse(ERRNO.ENOENT, `Rank '${rank.right}' not found`))
}

// Looks up a file system by id, else by name.
const filesystemOf = (map: FsMap, text: string): Filesystem | undefined => {
  const id = parseInteger(text)
  return (
    (E.isRight(id) ? map.filesystems.get(Number(id.right)) : undefined) ?? findFilesystemByName(map, text)
  )
}

/** Looks up a daemon; if there is none, returns the error text, which is empty if the argument is a number. */
export const daemonOfArg = (map: FsMap, text: string): E.Either<string, MdsInfo> => {
  const role = parseRole(map, text)
  const holder = E.isRight(role) ? daemonOfRank(role.right.fs.mdsMap, role.right.rank) : undefined
  if (holder !== undefined) return E.right(holder)
  const gid = parseInteger(text)
  const found = E.isRight(gid) ? daemonOf(map, gid.right) : findDaemonByName(map, text)
  if (found !== undefined) return E.right(found)
  return E.left(E.isRight(gid) ? '' : `MDS named '${text}' does not exist, or is not up`)
}
