/**
 * `mds set_state GID STATE`, for developers.
 *
 * Differs (refuses): `mds set_state` accepts only a daemon that holds a rank, and only the states up:replay to up:stopping. Ceph
 * accepts even states that crash its monitors.
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::filesystem_command.
 */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { ERRNO } from '#ceph/errno.ts'
import { withDaemon } from '#ceph/map/fs-map/fs-map-change.ts'
import { daemonOf } from '#ceph/map/fs-map/fs-map-query.ts'
import { MDS_RANK_NONE, MDS_STATE, mdsStateName } from '#ceph/map/fs-map/mds-info.ts'
import { daemonCommand, mayChangeDaemon, PERMISSION_DENIED } from '../daemon-command.ts'
import { withFsMap } from '../fs-command.ts'
import { propose, refuse, noChange } from '../outcome.ts'

export const mdsSetState = daemonCommand({
  signature: 'mds set_state name=gid,type=CephInt,range=0 name=state,type=CephInt,range=0|20',
  help: 'set mds state of <gid> to <numeric-state>',
  module: 'mds',
  perms: 'rw',
  flags: COMMAND_FLAG.hidden,
  change: (change, { gid, state }) => {
    const { pendings, map } = change
    const info = daemonOf(map, BigInt(gid))
    if (info === undefined) return noChange()
    if (!mayChangeDaemon(change, info)) return PERMISSION_DENIED
    if (info.rank === MDS_RANK_NONE || info.state === MDS_STATE.STANDBY_REPLAY)
      return refuse(ERRNO.EINVAL, `mds gid ${gid} holds no rank; only a rank's state can be set`)
    if (state < MDS_STATE.REPLAY || state > MDS_STATE.STOPPING)
      return refuse(
        ERRNO.EINVAL,
        `${state} is not the state of a rank; valid states are ${MDS_STATE.REPLAY} to ${MDS_STATE.STOPPING}`,
      )
    return propose(
      withFsMap(pendings, withDaemon(pendings.mdsmap.map, info.gid, { state })),
      `set mds gid ${gid} to state ${state} ${mdsStateName(state)}`,
    )
  },
})
