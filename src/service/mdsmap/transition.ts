/**
 * The state changes that a daemon may request. Only the monitors can make a daemon become a standby, take over a rank or begin stopping.
 *
 * Differs (refuses): an MDS may request only a state that can follow its current state. Ceph 16.2.7 checks this only for recovering
 * ranks, and later versions let an active MDS begin to stop by itself.
 * Source: ceph src/mds/MDSMap.cc MDSMap::state_transition_valid; the state diagram in src/mds/MDSMap.h.
 */
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'

const NEXT_STATES: ReadonlyMap<number, readonly number[]> = new Map<number, readonly number[]>([
  [MDS_STATE.CREATING, [MDS_STATE.ACTIVE]],
  [MDS_STATE.STARTING, [MDS_STATE.ACTIVE]],
  [MDS_STATE.REPLAY, [MDS_STATE.RESOLVE, MDS_STATE.RECONNECT]],
  [MDS_STATE.RESOLVE, [MDS_STATE.RECONNECT]],
  [MDS_STATE.RECONNECT, [MDS_STATE.REJOIN]],
  [MDS_STATE.REJOIN, [MDS_STATE.CLIENTREPLAY, MDS_STATE.ACTIVE, MDS_STATE.STOPPED]],
  [MDS_STATE.CLIENTREPLAY, [MDS_STATE.ACTIVE]],
  [MDS_STATE.STOPPING, [MDS_STATE.STOPPED]],
])

/** Whether a daemon in state `from` may change to state `to`. */
export const isValidTransition = (from: number, to: number): boolean =>
  from === to || NEXT_STATES.get(from)?.includes(to) === true
