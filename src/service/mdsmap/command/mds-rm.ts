/**
 * `mds rm GID`: removes an inactive daemon from the FSMap.
 *
 * Differs (output): `mds rm` blocklists a daemon that is creating or starting its rank; Ceph does not.
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::filesystem_command.
 */
import { ERRNO } from '#ceph/errno.ts'
import { daemonOf } from '#ceph/map/fs-map/fs-map-query.ts'
import { daemonCommand, mayChangeDaemon, PERMISSION_DENIED } from '../daemon-command.ts'
import { propose, refuse, noChange } from '../outcome.ts'
import { withDaemonFailed } from '../remove-daemon.ts'

export const mdsRm = daemonCommand({
  signature: 'mds rm name=gid,type=CephInt,range=0',
  help: 'remove nonactive mds',
  module: 'mds',
  perms: 'rw',
  change: (change, { gid }) => {
    const info = daemonOf(change.map, BigInt(gid))
    if (info === undefined) return noChange(`mds gid ${gid} does not exist`)
    if (!mayChangeDaemon(change, info)) return PERMISSION_DENIED
    return info.state > 0
      ? refuse(ERRNO.EBUSY, `cannot remove active mds.${info.name} rank ${info.rank}`)
      : propose(withDaemonFailed(change.context, change.pendings, info.gid), `removed mds gid ${info.gid}`)
  },
})
