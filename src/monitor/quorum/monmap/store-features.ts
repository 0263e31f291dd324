/** Stores the feature set that a program must support to open this store: all persistent features of the monmap. */
import { encodeCompatSet } from '#ceph/codec/type/compat-set.ts'
import { compatOfMonFeatures } from '#ceph/codec/type/mon-compat.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { put } from '#ceph/store/transaction.ts'
import type { Turn } from '#monitor/core/turn.ts'

export const writeStoreFeatures = (turn: Turn): void => {
  const { monmap, store } = turn.state
  if (monmap.epoch === 0) return
  const features = toBytes((w) => encodeCompatSet(w, compatOfMonFeatures(monmap.persistentFeatures)))
  if (store.get('monitor', 'feature_set')?.equals(features) === true) return
  turn.write([put('monitor', 'feature_set', features)], { durable: false })
}
