/** Formats compat sets as JSON and as text. Source: ceph src/include/CompatSet.h. */
import type { JsonRecord } from '#base/json.ts'
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { type CompatFeatures, compatMask, type CompatSet } from '#ceph/codec/type/compat-set.ts'

const featuresJson = (set: CompatFeatures): JsonRecord =>
  Object.fromEntries(sortedEntries(set, byBigint).map(([id, name]) => [`feature_${id}`, name]))

/** Formats a compat set as JSON. */
export const compatJson = (set: CompatSet): JsonRecord => ({
  compat: featuresJson(set.compat),
  ro_compat: featuresJson(set.roCompat),
  incompat: featuresJson(set.incompat),
})

const printFeatures = (set: CompatFeatures): string =>
  `{${sortedEntries(set, byBigint)
    .map(([id, name]) => `${id}=${name}`)
    .join(',')}}`

/** Formats a compat set as `compat={…},rocompat={…},incompat={…}`. */
export const printCompat = ({ compat, roCompat, incompat }: CompatSet): string =>
  `compat=${printFeatures(compat)},rocompat=${printFeatures(roCompat)},incompat=${printFeatures(incompat)}`

/** Formats a compat set as bit masks, such as `{c=[1],r=[1],i=[7ff]}`. The lowest bit is always set. */
export const printCompatMasks = ({ compat, roCompat, incompat }: CompatSet): string => {
  const mask = (features: CompatFeatures): string => `[${(compatMask(features) | 1n).toString(16)}]`
  return `{c=${mask(compat)},r=${mask(roCompat)},i=${mask(incompat)}}`
}
