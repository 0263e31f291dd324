/**
 * Infers the release of a cluster whose store was created by `ceph-monstore-tool rebuild`. The tool's monmap specifies no release, and
 * ceph-mon fills in its own. Monclave can act as any release, so it uses the newest release for which the store has evidence.
 */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { packedOsdMapOf } from '#ceph/map/osd-map/codec.ts'
import type { StoreView } from '#ceph/store/view.ts'

/**
 * Returns `monmap` with the inferred release, for a store without a committed monmap. A new monitor has no osdmap, so its map is unchanged.
 */
export const withRebuiltRelease = (monmap: MonMap, store: StoreView): MonMap => {
  const bytes = store.get('osdmap', `full_${store.u64('osdmap', 'last_committed')}`)
  const osdmap = bytes === undefined ? undefined : packedOsdMapOf(bytes)
  if (osdmap === undefined || E.isLeft(osdmap)) return monmap
  // `osd require-osd-release` accepts only a release that all monitors have. Cipher policies came with 19.2.6.
  const releaseOfCiphers = monmap.ciphers === undefined ? RELEASE.unknown : RELEASE.squid
  return {
    ...monmap,
    minMonRelease: Math.max(monmap.minMonRelease, osdmap.right.requireOsdRelease, releaseOfCiphers),
  }
}
