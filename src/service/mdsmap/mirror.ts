/** Shared by the `fs mirror` commands. Source: ceph src/mon/FSCommands.cc MirrorHandlerEnable and the other MirrorHandler classes. */
import { ERRNO } from '#ceph/errno.ts'
import type { Filesystem } from '#ceph/map/fs-map/fs-map.ts'
import { withFilesystem } from '#ceph/map/fs-map/fs-map-change.ts'
import type { MirrorInfo } from '#ceph/map/fs-map/mirror-info.ts'
import { type FsCommandInput, withFsMap } from './fs-command.ts'
import { propose, type Outcome, refuse } from './outcome.ts'

export const withMirror = ({ pendings }: FsCommandInput, fs: Filesystem, mirrorInfo: MirrorInfo): Outcome =>
  propose(withFsMap(pendings, withFilesystem(pendings.mdsmap.map, { ...fs, mirrorInfo })))

export const notMirroredError = ({ mdsMap }: Filesystem): Outcome =>
  refuse(ERRNO.EINVAL, `Mirroring not enabled for filesystem '${mdsMap.fsName}'`)
