import { splitKey } from '#ceph/store/key.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { Kv } from '#io/rocksdb/kv.ts'

/** All entries of a store, as combined keys in byte order. */
export const entriesOf = ({ disk }: Kv): readonly (readonly [key: string, value: Buffer])[] =>
  Array.from(disk.entries(''), ({ key, value }) => [key, value()] as const)

/** The same entries, in a view that outlives the store. */
export const copyOf = (kv: Kv): StoreView =>
  StoreView.empty.apply(transactionOf(entriesOf(kv).map(([key, value]) => put(...splitKey(key), value))))
