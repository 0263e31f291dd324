/**
 * Each restore or recovery begins a timeline, and abandons the previous timeline. Both commands write a monmap whose epoch jumps far
 * ahead, and neither Monclave nor Ceph trims monmaps. The jumps in a store's monmap epochs therefore record its lineage.
 */
import { createHash } from 'node:crypto'
import { entropyU64 } from '#ceph/auth/entropy.ts'
import { msOfUtime } from '#ceph/codec/type/utime.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { readCommittedHistory } from '#monitor/quorum/admission/history.ts'
import { storedMonmap } from '#service/monmap/stored-map.ts'

/** The timeline of a cluster that was never restored. */
export const FIRST_TIMELINE = '0'.repeat(16)

/**
 * The config-key that holds the Paxos version at which this timeline forked. A restore from a vault does not set the key, because such a
 * restore includes all of the vault's commits.
 */
export const FORK_KEY = 'monclave/forked-at'

/** Returns the ids of a store's past and current timelines, oldest first. */
export const lineageOf = (store: StoreView): readonly string[] => [
  FIRST_TIMELINE,
  ...[...store.range('monmap', '0', ':')]
    .sort(([a], [b]) => Number(a) - Number(b))
    .filter(([epoch], i) => i > 0 && !store.has('monmap', String(Number(epoch) - 1)))
    .map(([, bytes]) => createHash('sha256').update(bytes).digest('hex').slice(0, FIRST_TIMELINE.length)),
]

/** The id of the term with which a timeline begins. Its monmap has this time and these monitors. */
export const firstTermId = (atMs: number, names: readonly string[]): bigint =>
  entropyU64(Buffer.from(`${Math.round(atMs)} ${names.toSorted().join()}`), 'term id')

/** Whether a Monclave monitor has led the store's timeline. Ceph's leaders record no term. */
export const hasMonclaveLed = (store: StoreView): boolean => {
  const { terms, restoredEpoch } = readCommittedHistory(store)
  const monmap = storedMonmap(store, restoredEpoch)
  const last = terms.at(-1)
  return (
    last !== undefined && last.id !== (monmap && firstTermId(msOfUtime(monmap.lastChanged), monmap.ranks))
  )
}
