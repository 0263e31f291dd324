/** `mds ok-to-stop ID…`: checks whether other daemons can take over the ranks. Source: ceph src/mon/MDSMonitor.cc preprocess_command. */
import * as E from 'fp-ts/lib/Either.js'
import { byBigint } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { filesystemOfDaemon } from '#ceph/map/fs-map/fs-map-query.ts'
import { MDS_STATE, type MdsInfo } from '#ceph/map/fs-map/mds-info.ts'
import { standbyReplayOf, isDegraded } from '#ceph/map/fs-map/mds-map-query.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done, failed } from '#service/command/reply.ts'
import { daemonOfArg } from '../daemon-arg.ts'
import { visibleFsMap } from '../fs-access.ts'

const printGids = (daemons: readonly MdsInfo[]): string =>
  daemons
    .map((info) => info.gid)
    .sort(byBigint)
    .join(',')

// Whether stopping the daemon requires a standby: its rank has no standby-replay daemon, or that daemon is stopping too.
const needsReplacement = (map: FsMap, info: MdsInfo, stopping: ReadonlySet<bigint>): boolean => {
  const fs = filesystemOfDaemon(map, info.gid)
  if (fs === undefined || info.state === MDS_STATE.STANDBY_REPLAY) return false
  const follower = standbyReplayOf(fs.mdsMap, info.rank)
  return follower === undefined || stopping.has(follower.gid)
}

export const mdsOkToStop = serviceCommand({
  service: 'mdsmap',
  signature: 'mds ok-to-stop name=ids,type=CephString,n=N',
  help: 'check whether stopping the specified MDS would reduce immediate availability',
  module: 'mds',
  perms: 'r',
  query: ({ services }, { session }, { fields, args: { ids } }) => {
    if (!fields.has('ids')) return failed(ERRNO.EINVAL, 'must specify mds id')
    const map = visibleFsMap(services.mdsmap.map, session)
    if ([...map.filesystems.values()].some((fs) => isDegraded(fs.mdsMap)))
      return failed(ERRNO.EBUSY, 'one or more filesystems is currently degraded')
    const found = ids.map((id) => daemonOfArg(map, id)).flatMap((one) => (E.isRight(one) ? [one.right] : []))
    const stopping = new Map(found.map((info) => [info.gid, info]))
    const gids = new Set(stopping.keys())
    const active = [...stopping.values()].filter((info) => needsReplacement(map, info, gids))
    const standby = [...stopping.values()].filter((info) => map.standbyDaemons.has(info.gid))
    return map.standbyDaemons.size - standby.length < active.length
      ? failed(
          ERRNO.EBUSY,
          `insufficent standby MDS daemons to stop active gids ${printGids(active)}` +
            ` and/or standby gids ${printGids(standby)}`,
        )
      : done(`should be safe to stop [${ids.join(',')}]`)
  },
})
