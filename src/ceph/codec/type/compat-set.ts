/**
 * CompatSet: the features of an on-disk or wire format, in three classes: compatible, read-only compatible and incompatible.
 *
 * Grammar: CompatSet = compat, ro_compat, incompat; each u64 mask (bit 0 always clear), map u64 id → string name.
 * Source: ceph src/include/CompatSet.h.
 */
import { byBigint, sortedEntries } from '#base/ordered.ts'
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'

/** Feature id, 1 to 63 → name. The mask follows from the ids. */
export type CompatFeatures = ReadonlyMap<bigint, string>

export interface CompatSet {
  readonly compat: CompatFeatures
  readonly roCompat: CompatFeatures
  readonly incompat: CompatFeatures
}

export const EMPTY_COMPAT_SET: CompatSet = { compat: new Map(), roCompat: new Map(), incompat: new Map() }

const ID_MAX = 63n

/** Decodes one class of features. Ids outside 1 to 63 are rejected; the mask is skipped because it is redundant. */
const decodeFeatures = (r: Reader): CompatFeatures => {
  r.u64()
  return r.map((item) => {
    const id = item.u64()
    if (id < 1n || id > ID_MAX) item.bad(`invalid CompatSet feature ${id}`)
    return id
  }, r.string)
}

const encodeFeatures = (w: Writer, features: CompatFeatures): void => {
  w.u64(compatMask(features))
  w.map(
    features,
    byBigint,
    (out, id) => out.u64(id),
    (out, name) => out.string(name),
  )
}

/** Returns the bit mask that has the bit of each feature id set. */
export const compatMask = (features: CompatFeatures): bigint =>
  [...features.keys()].reduce((mask, id) => mask | (1n << id), 0n)

export const decodeCompatSet = (r: Reader): CompatSet => ({
  compat: decodeFeatures(r),
  roCompat: decodeFeatures(r),
  incompat: decodeFeatures(r),
})

export const encodeCompatSet = (w: Writer, set: CompatSet): void => {
  encodeFeatures(w, set.compat)
  encodeFeatures(w, set.roCompat)
  encodeFeatures(w, set.incompat)
}

/**
 * Returns whether a program with the features `supported` may read data with the features `required`: the program must support all
 * incompatible features.
 */
export const isReadableBy = (required: CompatSet, supported: CompatSet): boolean =>
  [...required.incompat.keys()].every((id) => supported.incompat.has(id))

/** Returns whether a program with the features `supported` may also modify data with the features `required`. */
export const isWriteableBy = (required: CompatSet, supported: CompatSet): boolean =>
  isReadableBy(required, supported) && [...required.roCompat.keys()].every((id) => supported.roCompat.has(id))

/** Prints the features in `required` that `supported` lacks, as `compat={},rocompat={},incompat={ID=NAME,…}`. */
export const printUnsupportedFeatures = (required: CompatSet, supported: CompatSet): string => {
  const printMissing = (theirs: CompatFeatures, ours: CompatFeatures): string =>
    sortedEntries(theirs, byBigint)
      .filter(([id]) => !ours.has(id))
      .map(([id, name]) => `${id}=${name}`)
      .join(',')
  return (
    `compat={${printMissing(required.compat, supported.compat)}},rocompat={${printMissing(required.roCompat, supported.roCompat)}},` +
    `incompat={${printMissing(required.incompat, supported.incompat)}}`
  )
}
