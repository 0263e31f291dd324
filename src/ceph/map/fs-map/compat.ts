/** The CompatSet features that MDS daemons and file systems declare. Source: ceph src/mds/MDSMap.h. */
import { withEntry } from '#base/ordered.ts'
import type { CompatFeatures, CompatSet } from '#ceph/codec/type/compat-set.ts'
import { SINCE } from '../release-rule.ts'

const MDS_FEATURE_INCOMPAT = {
  base: 1n,
  clientRanges: 2n,
  fileLayout: 3n,
  dirInode: 4n,
  encoding: 5n,
  omapDirfrag: 6n,
  inline: 7n,
  noAnchor: 8n,
  fileLayoutV2: 9n,
  snaprealmV2: 10n,
} as const

const FEATURE_NAMES: ReadonlyMap<bigint, string> = new Map([
  [MDS_FEATURE_INCOMPAT.base, 'base v0.20'],
  [MDS_FEATURE_INCOMPAT.clientRanges, 'client writeable ranges'],
  [MDS_FEATURE_INCOMPAT.fileLayout, 'default file layouts on dirs'],
  [MDS_FEATURE_INCOMPAT.dirInode, 'dir inode in separate object'],
  [MDS_FEATURE_INCOMPAT.encoding, 'mds uses versioned encoding'],
  [MDS_FEATURE_INCOMPAT.omapDirfrag, 'dirfrag is stored in omap'],
  [MDS_FEATURE_INCOMPAT.inline, 'mds uses inline data'],
  [MDS_FEATURE_INCOMPAT.noAnchor, 'no anchor table'],
  [MDS_FEATURE_INCOMPAT.fileLayoutV2, 'file layout v2'],
  [MDS_FEATURE_INCOMPAT.snaprealmV2, 'snaprealm v2'],
])

const FEATURES_SINCE_SQUID: CompatFeatures = new Map([
  [11n, 'minor log segments'],
  [12n, 'quiesce subvolumes'],
])

const createCompatSet = (ids: Iterable<bigint>): CompatSet => ({
  compat: new Map(),
  roCompat: new Map(),
  incompat: new Map([...ids].map((id) => [id, FEATURE_NAMES.get(id) ?? ''])),
})

/** The default compat set before Squid: all features in FEATURE_NAMES except inline data. See also `defaultCompatOf`. */
export const MDS_COMPAT_DEFAULT = createCompatSet(
  [...FEATURE_NAMES.keys()].filter((id) => id !== MDS_FEATURE_INCOMPAT.inline),
)

/** `set` with the inline data feature added. */
export const withInlineData = (set: CompatSet): CompatSet => {
  const { inline } = MDS_FEATURE_INCOMPAT
  return set.incompat.has(inline)
    ? set
    : { ...set, incompat: withEntry(set.incompat, inline, FEATURE_NAMES.get(inline) ?? '') }
}

/** The default compat set in a new cluster of `release`. */
export const defaultCompatOf = (release: number): CompatSet =>
  release < SINCE.newerMdsFormats
    ? MDS_COMPAT_DEFAULT
    : {
        ...MDS_COMPAT_DEFAULT,
        incompat: new Map([...MDS_COMPAT_DEFAULT.incompat, ...FEATURES_SINCE_SQUID]),
      }
