/**
 * The release of a cluster whose store `ceph-monstore-tool rebuild` has created. The tool's monmap names no release, and a
 * ceph-mon enters its own. This program can act as any release, so it takes the newest release of which the store has evidence.
 */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '../codec/type/release.ts'
import type { MonMap } from '../map/mon-map/mon-map.ts'
import { packedOsdMapOf } from '../map/osd-map/codec.ts'
import type { StoreView } from '../store/view.ts'

/** For a store without a committed monmap. `monmap` is unchanged in the store of a new monitor, which has no osdmap. */
export const withRebuiltRelease = (monmap: MonMap, store: StoreView): MonMap => {
  const bytes = store.get('osdmap', `full_${store.u64('osdmap', 'last_committed')}`)
  const osdmap = bytes === undefined ? undefined : packedOsdMapOf(bytes)
  if (osdmap === undefined || E.isLeft(osdmap)) return monmap
  // `osd require-osd-release` accepts only a release that all monitors have. Cipher policies came with 19.2.6.
  const ofCiphers = monmap.ciphers === undefined ? RELEASE.unknown : RELEASE.squid
  return {
    ...monmap,
    minMonRelease: Math.max(monmap.minMonRelease, osdmap.right.requireOsdRelease, ofCiphers),
  }
}
