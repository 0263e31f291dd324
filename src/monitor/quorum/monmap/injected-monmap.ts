/**
 * An injected monmap: one that `--inject-monmap`, `recover` or `restore` has written into a store, outside Paxos. Peers adopt it like any
 * newer monmap, in memory. The first quorum that uses it stores and commits it, so that the next change continues from it.
 *
 * Keys: monmap/latest = u64 epoch, blob MonMap. `--inject-monmap` of either program writes it, and Ceph's monitors never read it.
 * Source: `Inject` and `CommitInjected` in spec/MonMembership.tla; ceph src/ceph_mon.cc main.
 */
import { toBytes } from '#ceph/codec/writer.ts'
import { type MonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { haveSameVoters } from '#ceph/map/mon-map/rank.ts'
import { withChanges } from '#ceph/store/changes.ts'
import { erase, type Op, put, putU64 } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { storedMonmap } from '#service/monmap/stored-map.ts'

/** The epoch and the length that precede the monmap in monmap/latest. */
const LATEST_HEADER_BYTES = 12

/** The writes that store `map` as an injected monmap, with `epoch`. */
export const newMonMapOps = (map: MonMap, epoch: bigint): readonly Op[] => {
  const value = monMapBytes({ ...map, epoch: Number(epoch) })
  const latest = toBytes((w) => {
    w.u64(epoch)
    w.blob(value)
  })
  return [
    put('monmap', epoch.toString(), value),
    put('monmap', 'latest', latest),
    putU64('monmap', 'last_committed', epoch),
  ]
}

/** The epoch of the last monmap that was injected into this store; 0 if there is none. */
export const injectedEpochOf = (store: StoreView): number =>
  store.get('monmap', 'latest')?.readUInt32LE() ?? 0

/** Whether the stored monmap of `epoch` was injected, and no committed change has replaced it. */
export const isInjected = (store: StoreView, epoch: number): boolean => {
  const latest = store.get('monmap', 'latest')?.subarray(LATEST_HEADER_BYTES)
  return latest !== undefined && store.get('monmap', String(epoch))?.equals(latest) === true
}

/**
 * Stores the quorum's monmap if the store has another one, and returns whether it has done so. Called whenever Paxos becomes active. The
 * recovery has then brought every committed monmap, so this one was injected. If the recovery has brought a change with the same epoch,
 * the injected monmap follows that change.
 *
 * Differs (safe): An injected monmap is stored by every member of the first quorum that uses it, and is committed with that quorum's first
 * value. Ceph's monitor stores it only if it arrives in an election message, and then before it has the values that precede it.
 */
export const storeInjectedMonmap = (turn: Turn<'commit'>): boolean => {
  const { monmap, services, store, unread } = turn.state
  const isStored = (map: MonMap | undefined): boolean =>
    map?.epoch === monmap.epoch && haveSameVoters(map, monmap)
  if (monmap.epoch === 0 || isStored(services.monmap.map)) return false
  // The services may not have read the last commit yet.
  const storedEpoch = Number(store.u64('monmap', 'last_committed'))
  const stored = storedMonmap(store, storedEpoch)
  if (isStored(stored) || (storedEpoch > monmap.epoch && !isInjected(store, storedEpoch))) return false
  const epoch = Math.max(monmap.epoch, storedEpoch + 1)
  turn.log(0, `storing the injected monmap of this quorum as epoch ${epoch}`)
  const ops = newMonMapOps(monmap, BigInt(epoch))
  turn.write(ops, { durable: true })
  turn.update({ unread: withChanges(unread, ops) })
  return true
}

/**
 * The operations with which a leader's first value commits an injected monmap, for the monitors that learn the value later. If a member
 * has one that a committed change has overtaken, they erase it, because a scrub would report it.
 */
export const commitInjectedOps = (
  { store, monmap }: MonitorState,
  hasNewInjection: boolean,
): readonly Op[] =>
  isInjected(store, monmap.epoch)
    ? newMonMapOps(monmap, BigInt(monmap.epoch))
    : hasNewInjection
      ? [erase('monmap', 'latest')]
      : []
