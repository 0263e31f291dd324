/** What the ranks of a file system know of each other. Each beacon names the epoch of the newest map that its daemon has. */
import { filesystemOfDaemon } from '#ceph/map/fs-map/fs-map-query.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import type { MdsMap } from '#ceph/map/fs-map/mds-map.ts'
import type { MMDSBeacon } from '#ceph/message/mds-beacon.ts'
import type { Context } from '../contract.ts'
import type { MdsLeaderState } from './state.ts'

export const withAcknowledgement = (
  { services }: Context,
  state: MdsLeaderState,
  { globalId, version }: MMDSBeacon,
): MdsLeaderState => {
  const { map } = services.mdsmap
  const mdsMap = filesystemOfDaemon(map, globalId)?.mdsMap
  if (mdsMap === undefined || BigInt(mdsMap.epoch) !== version) return state
  const active = [...mdsMap.up.values()].filter((gid) => mdsMap.mdsInfo.get(gid)?.state === MDS_STATE.ACTIVE)
  const present = [...(state.knownActive ?? [])].filter(([gid]) => map.mdsRoles.has(gid))
  return { ...state, knownActive: new Map([...present, [globalId, active]]) }
}

/** Whether all ranks have seen the daemon `gid` active. A single rank needs no other. */
export const isKnownToAllRanks = ({ knownActive }: MdsLeaderState, { up }: MdsMap, gid: bigint): boolean =>
  up.size === 1 || [...up.values()].every((rank) => knownActive?.get(rank)?.includes(gid) === true)
