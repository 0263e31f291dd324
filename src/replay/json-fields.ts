/**
 * Finds fields in possibly malformed JSON without decoding it. Every `config-key` command passes through here, and regular expressions
 * would take longer than all the rest of its recording.
 */
const QUOTE = 0x22
const COLON = 0x3a
const BLANK = 0x20
const BACKSLASH = 0x5c

/** Whether `bytes` contains the ASCII `text` at `offset`. */
export const isAt = (bytes: Buffer, at: number, text: string): boolean => {
  for (let i = 0; i < text.length; i++) if (bytes[at + i] !== text.charCodeAt(i)) return false
  return true
}

const afterBlanks = (bytes: Buffer, from: number): number => {
  let at = from
  while ((bytes[at] ?? QUOTE) <= BLANK) at++
  return at
}

/** Finds the next `"name": "…` and returns the offset after the value's opening quote, or -1 if there is none. */
export const stringField = (bytes: Buffer, name: string, from = 0): number => {
  for (let at = from, end = bytes.length - name.length - 1; at < end; at++) {
    if (bytes[at] !== QUOTE || bytes[at + 1 + name.length] !== QUOTE || !isAt(bytes, at + 1, name)) continue
    const colon = afterBlanks(bytes, at + name.length + 2)
    const quote = afterBlanks(bytes, colon + 1)
    if (bytes[colon] === COLON && bytes[quote] === QUOTE) return quote + 1
  }
  return -1
}

/** Returns the offset of the next quote or backslash, or the length of `bytes` if there is none. */
const nextMark = (bytes: Buffer, from: number): number => {
  const { length } = bytes
  let at = from
  while (at < length && bytes[at] !== QUOTE && bytes[at] !== BACKSLASH) at++
  return at
}

/**
 * Finds the closing quote of the string that begins at `from`, and whether the string has escapes. Returns undefined if it is unterminated.
 */
export const stringEnd = (
  bytes: Buffer,
  from: number,
): { readonly end: number; readonly hasEscapes: boolean } | undefined => {
  const first = nextMark(bytes, from)
  let end = first
  while (bytes[end] === BACKSLASH) end = nextMark(bytes, end + 2)
  return bytes[end] === QUOTE ? { end, hasEscapes: end > first } : undefined
}
