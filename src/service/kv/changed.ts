/** Reads the changes that a range of versions made to the config-key store. */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { itemsInBytes } from '#base/work.ts'
import { decodeWhole } from '#ceph/codec/reader.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { decodeDelta } from './delta.ts'
import type { KvChanges } from './state.ts'

interface KvChangeBatch {
  /** The last change of each key. */
  readonly changes: KvChanges
  /** The last version that was read. */
  readonly to: bigint
  readonly items: number
}

/**
 * Reads the changes below `prefix` in the versions `from` to `last`, all of which must be in the store. Reading stops after the version in
 * which the item count reaches `itemsMax`.
 */
export const readChangesBetween = (
  store: StoreView,
  prefix: string,
  [from, last]: readonly [bigint, bigint],
  itemsMax = Infinity,
): KvChangeBatch => {
  const changes = new Map<string, Buffer | undefined>()
  let [to, items] = [from - 1n, 0]
  while (to < last && items < itemsMax)
    for (const [key, value] of readDelta(store, ++to)) {
      items += itemsInBytes(key.length + (value?.length ?? 0))
      if (key.startsWith(prefix)) changes.set(key, value)
    }
  return { changes, to, items }
}

const readDelta = (store: StoreView, version: bigint): KvChanges => {
  const bytes = store.get('kv', version.toString())
  invariant(bytes !== undefined, `kv version ${version} is committed, but missing in the store`)
  const delta = decodeWhole(decodeDelta, bytes)
  invariant(E.isRight(delta), `kv version ${version} in the store cannot be decoded`)
  return delta.right
}
