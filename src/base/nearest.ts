/** Suggests a name for one that is mistyped. */
import leven from 'leven'

const plain = (text: string): string => text.toLowerCase().replace(/[^a-z\d]/g, '')

/** The edit distance, without regard to case and punctuation. */
export const nameDistance = (a: string, b: string): number => leven(plain(a), plain(b))

/** The first of the `known` names with the least distance; empty if there is none. */
export const nearestName = (name: string, known: Iterable<string>, distance = nameDistance): string => {
  let [nearest, least] = ['', Infinity]
  for (const other of known) {
    const found = distance(name, other)
    if (found < least) [nearest, least] = [other, found]
  }
  return nearest
}
