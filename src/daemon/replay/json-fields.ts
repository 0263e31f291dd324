/**
 * Finds fields in possibly malformed JSON without decoding it. Every `config-key` command passes through here, and regular expressions
 * would take longer than all the rest of its recording.
 */
const QUOTE = 0x22
const COLON = 0x3a
const BLANK = 0x20
const BACKSLASH = 0x5c

/** Whether `bytes` contains the ASCII `text` at `offset`. */
export const hasTextAt = (bytes: Buffer, offset: number, text: string): boolean => {
  for (let i = 0; i < text.length; i++) if (bytes[offset + i] !== text.charCodeAt(i)) return false
  return true
}

const skipWhitespace = (bytes: Buffer, from: number): number => {
  let offset = from
  while ((bytes[offset] ?? QUOTE) <= BLANK) offset++
  return offset
}

/** Finds the next `"name": "…` and returns the offset after the value's opening quote, or -1 if there is none. */
export const findStringField = (bytes: Buffer, name: string, from = 0): number => {
  for (let offset = from, end = bytes.length - name.length - 1; offset < end; offset++) {
    if (
      bytes[offset] !== QUOTE ||
      bytes[offset + 1 + name.length] !== QUOTE ||
      !hasTextAt(bytes, offset + 1, name)
    )
      continue
    const colon = skipWhitespace(bytes, offset + name.length + 2)
    const quote = skipWhitespace(bytes, colon + 1)
    if (bytes[colon] === COLON && bytes[quote] === QUOTE) return quote + 1
  }
  return -1
}

/** Returns the offset of the next quote or backslash, or the length of `bytes` if there is none. */
const findQuoteOrBackslash = (bytes: Buffer, from: number): number => {
  const { length } = bytes
  let offset = from
  while (offset < length && bytes[offset] !== QUOTE && bytes[offset] !== BACKSLASH) offset++
  return offset
}

/**
 * Finds the closing quote of the string that begins at `from`, and whether the string has escapes. Returns undefined if it is unterminated.
 */
export const findStringEnd = (
  bytes: Buffer,
  from: number,
): { readonly end: number; readonly hasEscapes: boolean } | undefined => {
  const first = findQuoteOrBackslash(bytes, from)
  let end = first
  while (bytes[end] === BACKSLASH) end = findQuoteOrBackslash(bytes, end + 2)
  return bytes[end] === QUOTE ? { end, hasEscapes: end > first } : undefined
}
