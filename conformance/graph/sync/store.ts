/** The stores of spec/MonSync.tla as real stores. */
import { expectDefined } from '#base/assert.ts'
import { decodeTransaction, erase, type Op, put, putU64 } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { isSyncIncomplete } from '#monitor/commit/sync/drop.ts'
import { decoded } from '#tools/harness/decoded.ts'
import type { SyncModel } from './graph.ts'

/** A full sync copies this prefix before that of Paxos, and no service reads it when it loads. */
export const DATA_PREFIX = 'osd_snap'
export const PROMISES = { own: 101n, "provider's": 200n, none: 0n }

export type Value = Readonly<{ key: number; puts: boolean }>
export const NONE: Value = { key: 0, puts: false }

export const upTo = (last: number): readonly number[] => Array.from({ length: last }, (_, at) => at + 1)

export const opsOf = ({ key, puts }: Value, version: number): readonly Op[] => [
  puts ? put(DATA_PREFIX, `${key}`, Buffer.from(`${version}`)) : erase(DATA_PREFIX, `${key}`),
  ...(version === 1 ? [putU64(PAXOS_PREFIX, 'first_committed', 1n)] : []),
]

const valueOf = (bytes: Buffer | undefined): Value => {
  if (bytes === undefined) return NONE
  const { key, type } = expectDefined(decoded(decodeTransaction, bytes).ops[0], 'the operation of a value')
  return { key: Number(key), puts: type === 'put' }
}

/** The specification's record for a store, or for the entries of a chunk. */
export const recordOf = (store: StoreView, { KeyCount, MaxVersion }: SyncModel) => {
  const promise = store.u64(PAXOS_PREFIX, 'accepted_pn')
  return {
    data: upTo(KeyCount).map((key) => Number(store.get(DATA_PREFIX, `${key}`)?.toString() ?? 0)),
    values: upTo(MaxVersion + 1).map((version) => valueOf(store.get(PAXOS_PREFIX, `${version}`))),
    last: Number(store.u64(PAXOS_PREFIX, 'last_committed')),
    marked: isSyncIncomplete(store),
    promise: Object.entries(PROMISES).find(([, pn]) => pn === promise)?.[0] ?? `${promise}`,
  }
}

/** `WholeOrMarked`, `NothingAccepted` and `PromiseStays`, for one store. */
export const isSound = (store: StoreView, log: readonly Value[], model: SyncModel): boolean => {
  const { data, values, last, marked, promise } = recordOf(store, model)
  const isRight = (version: number, at: number): boolean => {
    const index = log.slice(0, last).findLastIndex(({ key }) => key === at + 1)
    return version === (log[index]?.puts === true ? index + 1 : 0)
  }
  const isWhole = data.every(isRight) && values.slice(last).every((value) => value === NONE)
  return promise === 'own' && (marked || isWhole)
}
