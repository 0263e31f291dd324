/** `fs mirror disable NAME`: disables mirroring and removes all peers. Source: ceph src/mon/FSCommands.cc MirrorHandlerDisable. */
import { NO_MIRROR } from '#ceph/map/fs-map/mirror-info.ts'
import { filesystemCommand } from '../fs-command.ts'
import { withMirror } from '../mirror.ts'
import { noChange } from '../outcome.ts'

export const fsMirrorDisable = filesystemCommand({
  signature: 'fs mirror disable name=fs_name,type=CephString ',
  help: 'disable mirroring for a ceph filesystem',
  module: 'mds',
  perms: 'rw',
  change: (change, fs) => (fs.mirrorInfo.mirrored ? withMirror(change, fs, NO_MIRROR) : noChange()),
})
