/** This monitor's StoreInfo, and those that its peers have sent. */
import type { StoreInfo, WithStoreInfo } from '#ceph/codec/type/store-info.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { rankOfConnection } from '../peer.ts'
import { minIntactAfterGrowth } from './growth.ts'
import { NO_HISTORY, readHistory } from './history.ts'
import { abstentionOf } from './marker.ts'
import { updateAdmission } from './update.ts'

export const storeInfoOf = (state: MonitorState): StoreInfo => {
  const { store, paxos, quorum, sync, phase, areServicesActive } = state
  const isPartial = sync.requester?.full === true
  const minIntact = isPartial ? undefined : minIntactAfterGrowth(state)
  return {
    version: isPartial ? 0n : store.u64(PAXOS_PREFIX, 'last_committed'),
    monmapEpoch: isPartial ? 0 : Number(store.u64('monmap', 'last_committed')),
    promise: paxos.stored.acceptedPn,
    quorumEpoch: phase === 'peon' || (phase === 'leader' && areServicesActive) ? quorum.epoch : 0,
    abstention: abstentionOf(state)?.reason ?? '',
    history: isPartial ? NO_HISTORY : readHistory(store),
    ...(minIntact !== undefined && { minIntact }),
  }
}

/** The last known StoreInfo of the monitor `name`, which may be this one. */
export const infoOf = (state: MonitorState, name: string): StoreInfo | undefined =>
  name === state.config.name ? storeInfoOf(state) : state.admission.peers.get(name)?.info

/** Records the StoreInfo of a message if its sender is in the monmap, and returns the sender's name there. */
export const recordStoreInfo = (
  turn: Turn<'quorum'>,
  connection: number,
  { storeInfo }: WithStoreInfo,
): string | undefined => {
  const { monmap, admission } = turn.state
  const name = monmap.ranks[rankOfConnection(turn, connection)]
  if (name === undefined) return undefined
  const peers = new Map([...admission.peers].filter(([other]) => monmap.mons.has(other)))
  updateAdmission(turn, { peers: peers.set(name, { info: storeInfo, heardMs: turn.steadyMs }) })
  return name
}
