/**
 * The marker of a store that may lack values or promises of its monitor, which therefore abstains.
 *
 * Keys: mon_sync/abstention = the reason as text; for `syncing`, followed by a space and the version from which on nothing is missing.
 * Source: `needs` in spec/MonMembership.tla.
 */
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { erase, type Op, put } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { MonitorState } from '#monitor/core/state.ts'

const KEY = 'abstention'

const REASONS = {
  /** Created without a committed monmap, so the monitor may be a founder that starts late. */
  empty: 'its store was empty when it found the cluster',
  recreated: 'its store was created from the monmap of an existing cluster',
  damaged: 'its write-ahead log was damaged',
  syncing: 'its store was emptied for a sync',
}
type AbstentionReason = keyof typeof REASONS

interface Abstention {
  readonly reason: string
  readonly untilVersion: bigint | undefined
}

export const abstentionOp = (reason: AbstentionReason, untilVersion?: bigint): Op =>
  put('mon_sync', KEY, Buffer.from(untilVersion === undefined ? reason : `${reason} ${untilVersion}`))

export const END_ABSTENTION_OP = erase('mon_sync', KEY)

/** Marks a new store if its monmap has an epoch: that cluster exists, and this monitor may have voted in it with another store. */
export const seedMarkerOp = ({ epoch }: MonMap): Op =>
  epoch > 0 ? abstentionOp('recreated') : END_ABSTENTION_OP

export const readAbstention = (store: StoreView): Abstention | undefined => {
  const [reason, until = ''] = store.get('mon_sync', KEY)?.toString().split(' ') ?? []
  return reason === undefined
    ? undefined
    : { reason, untilVersion: /^\d+$/.test(until) ? BigInt(until) : undefined }
}

export const abstentionOf = ({ store }: MonitorState): Abstention | undefined => readAbstention(store)

export const abstains = (state: MonitorState): boolean => abstentionOf(state) !== undefined

/** Explains a reason, which may be one of a later version. */
export const describeAbstention = (reason: string): string =>
  Object.entries(REASONS).find(([known]) => known === reason)?.[1] ?? 'its store may be incomplete'
