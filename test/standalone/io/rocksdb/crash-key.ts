/** Keys that the crash test's writer writes and its reader expects. */
export const KEYS_PER_TRANSACTION = 5

export const paddedKey = (n: number, i: number): string => `${String(n).padStart(8, '0')}.${i}`

/** The store after transaction `last`: all keys of those that are not erased yet, each with its number. */
export const entriesAfter = (last: number): ReadonlyMap<string, string> => {
  const entries = new Map([['p\0last', String(last)]])
  for (let n = Math.max(last - (last % 10), 1); n <= last; n++)
    for (let i = 0; i < KEYS_PER_TRANSACTION; i++) entries.set(`data\0${paddedKey(n, i)}`, String(n))
  return entries
}
