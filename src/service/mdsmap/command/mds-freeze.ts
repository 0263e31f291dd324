/**
 * `mds freeze WHO yes|no`: freezes or unfreezes a daemon. A frozen daemon is not replaced when its beacons stop.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::filesystem_command.
 */
import * as E from 'fp-ts/lib/Either.js'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { ERRNO } from '#ceph/errno.ts'
import { withDaemon } from '#ceph/map/fs-map/fs-map-change.ts'
import { MDS_FROZEN } from '#ceph/map/fs-map/mds-map-query.ts'
import { daemonOfArg } from '../daemon-arg.ts'
import { daemonCommand, mayChangeDaemon, PERMISSION_DENIED } from '../daemon-command.ts'
import { parseBool } from '../flag-text.ts'
import { withFsMap } from '../fs-command.ts'
import { propose, refuse } from '../outcome.ts'

export const mdsFreeze = daemonCommand({
  signature: 'mds freeze name=role_or_gid,type=CephString name=val,type=CephString',
  help: 'freeze MDS yes/no',
  module: 'mds',
  perms: 'rw',
  flags: COMMAND_FLAG.hidden,
  change: (change, { role_or_gid: who, val }) => {
    const { pendings, map } = change
    const found = daemonOfArg(map, who)
    if (E.isLeft(found)) return refuse(ERRNO.EINVAL, found.left)
    const { gid, flags } = found.right
    if (!mayChangeDaemon(change, found.right)) return PERMISSION_DENIED
    const isFrozen = parseBool(val)
    if (E.isLeft(isFrozen)) return refuse(ERRNO.EINVAL, isFrozen.left)
    const next = isFrozen.right ? flags | MDS_FROZEN : flags & ~MDS_FROZEN
    return propose(
      withFsMap(pendings, withDaemon(pendings.mdsmap.map, gid, { flags: next })),
      `${isFrozen.right ? 'freezing' : 'unfreezing'} mds.${gid}`,
    )
  },
})
