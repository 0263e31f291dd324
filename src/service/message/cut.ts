/**
 * Cuts the parts of a daemon's message to their limits. A daemon repeats its report unchanged, so a monitor that dropped the whole message
 * for one part would never hear from that daemon again.
 */
import { wireLength } from '#base/text.ts'
import type { StringMap } from '#ceph/codec/type/string-map.ts'

/** A part within its limits, and what was left out, for the log. */
export interface Cut<A> {
  readonly kept: A
  readonly notes: readonly string[]
}

/** The encoded size of a string. */
export const textBytes = (text: string): number => 4 + wireLength(text)

const stringMapBytes = (map: StringMap): number =>
  [...map].reduce((sum, [key, value]) => sum + textBytes(key) + textBytes(value), 0)

/** The items that fit into `bytesMax`, in their order. One that does not fit leaves its room to the later ones. */
export const fitting = <A>(
  items: readonly A[],
  bytesMax: number,
  bytesOf: (item: A) => number,
): readonly A[] => {
  let room = bytesMax
  const kept = items.filter((item) => {
    const bytes = bytesOf(item)
    if (bytes > room) return false
    room -= bytes
    return true
  })
  return kept.length === items.length ? items : kept
}

export const fittingEntries = (map: StringMap, bytesMax: number): StringMap =>
  stringMapBytes(map) <= bytesMax
    ? map
    : new Map(fitting([...map], bytesMax, ([key, value]) => textBytes(key) + textBytes(value)))

/** The note for a list that had `before` items; none if all were kept. */
export const noteIfFewer = (what: string, before: number, after: number): readonly string[] =>
  after < before ? [`${before - after} of its ${before} ${what} are left out`] : []
