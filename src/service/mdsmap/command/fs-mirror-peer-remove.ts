/** `fs mirror peer_remove NAME UUID`. Source: ceph src/mon/FSCommands.cc MirrorHandlerRemovePeer. */
import { filesystemCommand } from '../fs-command.ts'
import { notMirroredError, withMirror } from '../mirror.ts'
import { noChange } from '../outcome.ts'

export const fsMirrorPeerRemove = filesystemCommand({
  signature: 'fs mirror peer_remove name=fs_name,type=CephString name=uuid,type=CephString ',
  help: 'remove a mirror peer for a ceph filesystem',
  module: 'mds',
  perms: 'rw',
  change: (change, fs, { uuid }) => {
    const { mirrored, peers } = fs.mirrorInfo
    if (!mirrored) return notMirroredError(fs)
    return peers.some((peer) => peer.uuid === uuid)
      ? withMirror(change, fs, { mirrored, peers: peers.filter((peer) => peer.uuid !== uuid) })
      : noChange(`cannot find peer with uuid: ${uuid}`)
  },
})
