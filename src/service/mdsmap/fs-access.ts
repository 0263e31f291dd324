/**
 * Access control per file system. A client whose capabilities list file systems (`mon 'allow r fsname=a'`) can see only the listed file
 * systems, and needs write permission to change one.
 *
 * Differs (safe): a client whose capabilities hide the default file system receives an FSMap without a default. With Ceph such a
 * client waits forever.
 * Source: ceph src/mds/FSMap.h FSMap::filter; src/mon/Session.h get_allowed_fs_names, fs_name_capable.
 */
import { CAP_BITS } from '#ceph/auth/cap/cap-grammar.ts'
import { allowedFsNames, isFsNameCapable } from '#ceph/auth/cap/mon-cap.ts'
import type { FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { FSCID_NONE } from '#ceph/map/fs-map/mds-info.ts'
import type { Session } from '../contract.ts'

/** Returns the map without the file systems that the session's capabilities do not list, and without their daemons. */
export const visibleFsMap = (map: FsMap, { identity }: Session): FsMap => {
  const names = allowedFsNames(identity.caps)
  if (names.length === 0) return map
  const filesystems = new Map([...map.filesystems].filter(([, fs]) => names.includes(fs.mdsMap.fsName)))
  return {
    ...map,
    filesystems,
    mdsRoles: new Map(
      [...map.mdsRoles].filter(([, fscid]) => fscid === FSCID_NONE || filesystems.has(fscid)),
    ),
    legacyClientFscid: filesystems.has(map.legacyClientFscid) ? map.legacyClientFscid : FSCID_NONE,
  }
}

export const mayChangeFilesystem = ({ identity }: Session, fsName: string): boolean =>
  isFsNameCapable(identity.caps, identity.entityName, fsName, CAP_BITS.w)
