/**
 * The pinned epochs: those whose full maps are kept by pruning. A full map between two pinned epochs is rebuilt from the lower
 * pinned map and the incrementals.
 *
 * Grammar: `osdmap/osdmap_manifest` = versioned 1/1 { set of u64 }
 * Source: ceph src/mon/OSDMonitor.h osdmap_manifest_t.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { decodeWhole, type Reader } from '#ceph/codec/reader.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { erase, put, type Op } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'

/** Pinned epochs, ascending; empty when no full map is pruned. */
export type PinnedEpochs = readonly bigint[]

const decodeManifest = (r: Reader): PinnedEpochs => r.versioned(1, () => r.array(r.u64))

/** The pinned epochs in the store. */
export const pinnedEpochs = (store: StoreView): PinnedEpochs => {
  const bytes = store.get('osdmap', 'osdmap_manifest')
  if (bytes === undefined) return []
  const pinned = decodeWhole(decodeManifest, bytes)
  invariant(E.isRight(pinned), 'osdmap_manifest in the store cannot be decoded')
  return pinned.right
}

/** Writes the manifest, or erases it when no epoch is pinned. */
export const manifestOp = (pinned: PinnedEpochs): Op =>
  pinned.length === 0
    ? erase('osdmap', 'osdmap_manifest')
    : put(
        'osdmap',
        'osdmap_manifest',
        toBytes((w) => {
          w.versioned(1, 1, () => {
            w.array(pinned, (_, epoch) => {
              w.u64(epoch)
            })
          })
        }),
      )
