import { splitKey } from '../../../src/store/key.ts'
import type { Kv } from '../../../src/store/kv.ts'
import { put, transactionOf } from '../../../src/store/transaction.ts'
import { StoreView } from '../../../src/store/view.ts'

/** All entries of a store, as combined keys in byte order. */
export const entriesOf = ({ disk }: Kv): readonly (readonly [key: string, value: Buffer])[] =>
  Array.from(disk.entries(''), ({ key, value }) => [key, value()] as const)

/** The same entries, in a view that outlives the store. */
export const copyOf = (kv: Kv): StoreView =>
  StoreView.empty.apply(transactionOf(entriesOf(kv).map(([key, value]) => put(...splitKey(key), value))))
