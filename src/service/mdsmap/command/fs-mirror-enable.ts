/** `fs mirror enable NAME`. Source: ceph src/mon/FSCommands.cc MirrorHandlerEnable. */
import { filesystemCommand } from '../fs-command.ts'
import { withMirror } from '../mirror.ts'
import { noChange } from '../outcome.ts'

export const fsMirrorEnable = filesystemCommand({
  signature: 'fs mirror enable name=fs_name,type=CephString ',
  help: 'enable mirroring for a ceph filesystem',
  module: 'mds',
  perms: 'rw',
  change: (change, fs) =>
    fs.mirrorInfo.mirrored ? noChange() : withMirror(change, fs, { ...fs.mirrorInfo, mirrored: true }),
})
