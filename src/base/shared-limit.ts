/** Fairness between cephx keys: the one rule by which they share a limit, so that no key can use it up for the others. */

export interface SharedLimit {
  readonly keyMax: number
  readonly totalMax: number
  /** Beyond `totalMax`, this much is left for keys that use little. */
  readonly reserve: number
}

/** A key uses little while it has less than this part of `keyMax`. */
const LITTLE = 1 / 16

/** Whether a key has used up its share. Its own amount is computed only if the total is large enough to matter. */
export const isFullFor = (ofKey: () => number, total: number, limit: SharedLimit): boolean => {
  const { keyMax, totalMax, reserve } = limit
  if (total < keyMax) return false
  const used = ofKey()
  return used >= keyMax || total >= totalMax + (used < LITTLE * keyMax ? reserve : 0)
}

/** The identity of a key: the FNV-1a hash of its name. Two keys with the same hash merely share a limit. */
export const keyIdOf = (name: { readonly type: number; readonly id: string } | undefined): number => {
  const { type = 0, id = '' } = name ?? {}
  let hash = 0x811c9dc5 ^ (type << 16)
  for (let i = 0; i < id.length; i++) hash = Math.imul(hash ^ id.charCodeAt(i), 0x01000193)
  return hash >>> 0
}
