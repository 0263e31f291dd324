/** Faults of stores in a SimulatedQuorum. Each returns the store to start a monitor with. */
import { initialMonMap, monInfo } from '#ceph/map/mon-map/edit.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { putU64, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { injectOps } from '#daemon/start/monmap-file.ts'
import { seedMonMapOps } from '#daemon/store/new-store.ts'
import { abstentionOp } from '#monitor/quorum/admission/marker.ts'
import { addrsOf } from './simulated-peer.ts'
import type { SimulatedQuorum } from './simulated-quorum.ts'

/** Cuts the power of a monitor, and returns what is on its disk. */
export const crashedStore = (quorum: SimulatedQuorum, index: number): StoreView => {
  quorum.crash(index)
  return quorum.mon(index).disk.crash(quorum.random)
}

/** `ceph-mon --mkfs --monmap`. */
export const recreated = (monmap: MonMap): StoreView =>
  StoreView.empty.apply(transactionOf(seedMonMapOps(monmap)))

/** The write-ahead log is damaged after the writes of `earlier`. */
export const damaged = (earlier: StoreView): StoreView =>
  earlier.apply(transactionOf([abstentionOp('damaged')]))

/** `ceph-mon --force-sync`. */
export const forcedToSync = (store: StoreView): StoreView =>
  store.apply(transactionOf([putU64('mon_sync', 'force_sync', 1n)]))

/** `ceph-mon --inject-monmap` of `monmap` with other monitors: name → index of the machine. */
export const injected = (
  store: StoreView,
  monmap: MonMap,
  places: Readonly<Record<string, number>>,
): StoreView => {
  const infos = Object.entries(places).map(([name, index]) => monInfo(name, addrsOf(index)))
  const { mons, ranks } = initialMonMap(monmap.fsid, infos, monmap.lastChanged)
  return store.apply(transactionOf(injectOps(store, { ...monmap, mons, ranks })))
}
