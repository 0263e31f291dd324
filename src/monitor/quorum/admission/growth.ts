/**
 * Lowers the number of intact members that the first quorum of an injected monmap needs, as when one monitor grows to three.
 *
 * An injected monmap can add several monitors at once. They abstain, like every monitor with a new store, and may be too many for a
 * quorum with enough intact members. But they cannot have voted before the first quorum of that monmap, which therefore needs only a
 * majority of the previous monmap, or all of its monitors that the operator has kept.
 *
 * Source: `MinIntact` in spec/MonMembership.tla.
 */
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { msOfUtime } from '#ceph/codec/type/utime.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { minQuorum, monOfAddrs } from '#ceph/map/mon-map/rank.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { storedMonmap } from '#service/monmap/stored-map.ts'
import { isInjected } from '../monmap/injected-monmap.ts'
import { readCommittedHistory } from './history.ts'

/**
 * The last monmap up to `epoch` under which a quorum has run. An operator may have injected several in a row; `monmaptool` leaves their
 * time of the last change as it was, whereas each commit sets it.
 */
const lastUsedMonmap = (store: StoreView, epoch: number, usedEpoch: number): MonMap | undefined => {
  const [map, before] = [storedMonmap(store, epoch), storedMonmap(store, epoch - 1)]
  return epoch > usedEpoch && map && before && msOfUtime(map.lastChanged) === msOfUtime(before.lastChanged)
    ? lastUsedMonmap(store, epoch - 1, usedEpoch)
    : map
}

/**
 * The number of intact members that a quorum needs if, as far as this store knows, it is the first of an injected monmap that adds
 * monitors; otherwise undefined. A store from `ceph-monstore-tool rebuild` has values but no earlier monmap, so all others are added.
 */
export const minIntactAfterGrowth = (state: MonitorState): number | undefined => {
  const { store, monmap, config, services, paxos } = state
  const { origin, injectedEpoch: usedEpoch } = readCommittedHistory(store)
  const isUnused =
    monmap.epoch === 0 ? origin === 0n : usedEpoch < monmap.epoch && isInjected(store, monmap.epoch)
  if (paxos.stored.lastCommitted === 0n || !isUnused) return undefined
  const previous = lastUsedMonmap(store, monmap.epoch - 1, usedEpoch)
  const added = [...monmap.mons.values()].filter(({ name, publicAddrs }) =>
    previous === undefined
      ? name !== config.name
      : !previous.mons.has(name) && monOfAddrs(previous, publicAddrs) === undefined,
  )
  // Ceph's leaders record no history, but they commit the metadata of their quorum. Source: ceph src/mon/Monitor.cc win_election.
  const seenAddrs = [...services.monmap.metadata.values()].map((fields) => fields.get('addrs'))
  if (added.length === 0 || added.some(({ publicAddrs }) => seenAddrs.includes(printAddrvec(publicAddrs))))
    return undefined
  return Math.max(1, Math.min(minQuorum(previous?.mons.size ?? 1), monmap.mons.size - added.length))
}
