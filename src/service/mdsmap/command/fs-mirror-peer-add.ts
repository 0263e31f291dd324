/**
 * `fs mirror peer_add NAME UUID CLIENT@CLUSTER FS`: adds a target to which a file system is mirrored.
 *
 * Limits: PEERS_MAX peers per file system, TEXT_CHARS_MAX characters in each of a peer's names.
 * Source: ceph src/mon/FSCommands.cc MirrorHandlerAddPeer.
 */
import { ERRNO } from '#ceph/errno.ts'
import { filesystemCommand } from '../fs-command.ts'
import { notMirroredError, withMirror } from '../mirror.ts'
import { refuse, noChange } from '../outcome.ts'

const PEERS_MAX = 64
const TEXT_CHARS_MAX = 256

export const fsMirrorPeerAdd = filesystemCommand({
  signature:
    'fs mirror peer_add name=fs_name,type=CephString name=uuid,type=CephString name=remote_cluster_spec,type=CephString name=remote_fs_name,type=CephString',
  help: 'add a mirror peer for a ceph filesystem',
  module: 'mds',
  perms: 'rw',
  change: (change, fs, { uuid, remote_cluster_spec: spec, remote_fs_name: fsName }) => {
    const { mirrored, peers } = fs.mirrorInfo
    if (!mirrored) return notMirroredError(fs)
    const at = spec.indexOf('@')
    if (at < 0) return refuse(ERRNO.EINVAL, 'invalid remote cluster spec -- should be <client>@<cluster>')
    const peer = { uuid, clientName: spec.slice(0, at), clusterName: spec.slice(at + 1), fsName }
    const isExistingPeer = peers.some(
      (other) =>
        other.uuid === uuid ||
        (other.clientName === peer.clientName &&
          other.clusterName === peer.clusterName &&
          other.fsName === fsName),
    )
    if (isExistingPeer) return noChange('peer already exists')
    if (peers.length >= PEERS_MAX)
      return refuse(ERRNO.EINVAL, `a file system has at most ${PEERS_MAX} peers; remove one first`)
    if ([uuid, spec, fsName].some((text) => text.length > TEXT_CHARS_MAX))
      return refuse(ERRNO.EINVAL, `a peer's names may have at most ${TEXT_CHARS_MAX} characters each`)
    return withMirror(change, fs, { mirrored, peers: [...peers, peer] })
  },
})
