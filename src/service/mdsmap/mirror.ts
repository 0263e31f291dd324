/** Shared by the `fs mirror` commands. Source: ceph src/mon/FSCommands.cc MirrorHandlerEnable and the other MirrorHandler classes. */
import type { Filesystem } from '../../map/fs-map/fs-map.ts'
import { withFilesystem } from '../../map/fs-map/fs-map-change.ts'
import type { MirrorInfo } from '../../map/fs-map/mirror-info.ts'
import { ERRNO } from '../errno.ts'
import { type Change, withFsMap } from './fs-command.ts'
import { changed, type Outcome, refused } from './outcome.ts'

export const withMirror = ({ pendings }: Change, fs: Filesystem, mirrorInfo: MirrorInfo): Outcome =>
  changed(withFsMap(pendings, withFilesystem(pendings.mdsmap.map, { ...fs, mirrorInfo })))

export const notMirrored = ({ mdsMap }: Filesystem): Outcome =>
  refused(ERRNO.EINVAL, `Mirroring not enabled for filesystem '${mdsMap.fsName}'`)
