/**
 * A newer release appends fields to its structs, and a decoder skips them. That is enough to read a map, but encoding it again would drop
 * them. So the decoders of maps mark such a result with a property, which its changed copies keep, and whoever writes it back checks that.
 */
import type { Reader } from './reader.ts'

const MARK = { hasUnknownFields: true }

export const hasUnknownFields = (value: object): boolean => 'hasUnknownFields' in value

/** Returns `value`, with the mark if `source` has it. */
export const markedLike = <A extends object>(value: A, source: object): A =>
  hasUnknownFields(source) ? { ...value, ...MARK } : value

/** Runs `decode`, and marks the result if the reader has skipped anything meanwhile. */
export const markIfSkipped = <A extends object>(r: Reader, decode: () => A): A => {
  const before = r.skipCount
  const value = decode()
  return r.skipCount === before ? value : { ...value, ...MARK }
}
