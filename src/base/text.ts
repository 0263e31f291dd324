/**
 * Strings on the wire are bytes. Valid UTF-8 becomes ordinary text; a byte that is not part of valid UTF-8
 * becomes the lone surrogate U+DC00 + byte, so that every string re-encodes to the bytes it came from.
 *
 * Both directions take time and memory in proportion to the length, for any input from a peer.
 */
import { isUtf8 } from 'node:buffer'

const ESCAPE_BASE = 0xdc00
const UTF8_BYTES_MAX = 4

/** For each length of a UTF-8 sequence, the smallest code point that it may encode; a smaller one would be an overlong encoding. */
const CODE_MIN = [0, 0, 0x80, 0x800, 0x1_0000]
const CODE_MAX = 0x10_ffff
const INVALID_CODE = -1

/** Decodes `bytes` as UTF-8, escaping invalid bytes; never fails. */
export const textOf = (bytes: Buffer): string => {
  if (isUtf8(bytes)) return bytes.toString('utf8')
  const out = Buffer.allocUnsafe(2 * bytes.length)
  let end = 0
  const write = (unit: number): void => {
    out[end++] = unit & 0xff
    out[end++] = unit >> 8
  }
  for (let at = 0; at < bytes.length;) {
    const first = bytes[at] ?? 0
    const length = sequenceBytes(first)
    const code = decodeCodePoint(bytes, at, length)
    if (code === INVALID_CODE) write(ESCAPE_BASE + first)
    else if (code < 0x1_0000) write(code)
    else {
      write(0xd7c0 + (code >> 10))
      write(0xdc00 + (code & 0x3ff))
    }
    at += code === INVALID_CODE ? 1 : length
  }
  return out.toString('utf16le', 0, end)
}

/** Splits an option's value into list items. Source: ceph src/common/str_list.cc get_str_list. */
export const splitOptionList = (text: string): readonly string[] =>
  text.split(/[;,=\s]+/).filter((item) => item !== '')

/** The encoding of a file that begins with `head`. Windows shells write UTF-16, which has a byte order mark, or zero bytes beside ASCII. */
export const encodingOf = (head: Buffer): 'utf-8' | 'utf-16le' | 'utf-16be' => {
  const hex = head.toString('hex', 0, 16)
  if (/^(?:fffe|(?:(?:0[9ad]|[2-7].)00){8})/.test(hex)) return 'utf-16le'
  return /^(?:feff|(?:00(?:0[9ad]|[2-7].)){8})/.test(hex) ? 'utf-16be' : 'utf-8'
}

/**
 * Decodes a text file, without its byte order mark. Invalid UTF-8 is preserved, as by `textOf`.
 * In a file without any newline, carriage returns are converted to newlines.
 *
 * Differs (accepts): Keyrings, ceph.conf and the secrets of `osd new` may begin with a byte order mark and may be UTF-16.
 *          Ceph's monitor (16.2.15) terminates when a client sends it a keyring or ceph.conf with a byte order mark, and refuses UTF-16.
 */
export const fileText = (bytes: Buffer): string => {
  const encoding = encodingOf(bytes)
  const text =
    encoding === 'utf-8' && !isUtf8(bytes) ? textOf(bytes) : new TextDecoder(encoding).decode(bytes)
  return text.includes('\n') ? text : text.replaceAll('\r', '\n')
}

/** Length of the UTF-8 sequence that begins with `first`. */
const sequenceBytes = (first: number): number =>
  first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : UTF8_BYTES_MAX

/** Returns the code point of the UTF-8 sequence at `at`, or INVALID_CODE. */
const decodeCodePoint = (bytes: Buffer, at: number, length: number): number => {
  const first = bytes[at] ?? 0
  if (length === 1) return first
  if (first < 0xc0 || first >= 0xf8) return INVALID_CODE
  let code = first & (0x7f >> length)
  for (let i = at + 1; i < at + length; i++) {
    const next = bytes[i] ?? 0
    if ((next & 0xc0) !== 0x80) return INVALID_CODE
    code = (code << 6) | (next & 0x3f)
  }
  const isSurrogate = code >= 0xd800 && code <= 0xdfff
  return code < (CODE_MIN[length] ?? 0) || code > CODE_MAX || isSurrogate ? INVALID_CODE : code
}

/** Returns the bytes of `text`; inverse of `textOf`. A lone surrogate outside the escapes becomes U+FFFD. */
export const wireBytes = (text: string): Buffer => {
  if (text.isWellFormed()) return Buffer.from(text, 'utf8')
  const out = Buffer.allocUnsafe(UTF8_BYTES_MAX * text.length)
  let end = 0
  for (const char of text) {
    const code = char.codePointAt(0) ?? 0
    const escaped = code >= ESCAPE_BASE + 0x80 && code <= ESCAPE_BASE + 0xff
    if (escaped) end = out.writeUInt8(code - ESCAPE_BASE, end)
    else end += out.write(char, end, 'utf8')
  }
  return Buffer.from(out.subarray(0, end))
}

/** Returns the number of bytes in `wireBytes(text)`. */
export const wireLength = (text: string): number =>
  text.isWellFormed() ? Buffer.byteLength(text, 'utf8') : wireBytes(text).length

// C0, DEL, C1, and the separators that some programs treat as a line break.
// eslint-disable-next-line no-control-regex -- the pattern is meant to match control characters
const CONTROL_CHARS = /[\u0000-\u001f\u007f-\u009f\u2028\u2029]/g

/**
 * Sanitizes `text` for a log line: truncates it to `charsMax` characters and escapes control characters, as in `\x0a`. Text from a peer
 * must not be able to forge a log line or control a terminal.
 */
export const oneLine = (text: string, charsMax = Infinity): string => {
  const truncated =
    text.length <= charsMax ? text : `${copyString(text.slice(0, charsMax))}… (${text.length} characters)`
  return truncated.replace(CONTROL_CHARS, (char) => `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`)
}

/**
 * What the tools print for people. Tabs are kept, and so are the line ends of a string. Each item of a list is one line, so a line end in a name cannot
 * forge another.
 */
export const printable = (text: string | readonly string[]): string =>
  (typeof text === 'string' ? text.split('\n') : text)
    .map((line) => line.replace(/[^\t]+/g, (part) => oneLine(part)))
    .join('\n')

/** Returns the index of the first unescaped occurrence of any of `chars`, at or after `start`; -1 if there is none. */
export const indexOfUnescaped = (text: string, chars: string, start = 0): number => {
  for (let at = start; at < text.length; at++) {
    const char = text.charAt(at)
    if (char === '\\') at++
    else if (chars.includes(char)) return at
  }
  return -1
}

// Copies the string, because a slice would keep the whole original string in memory.
const copyString = (text: string): string => Buffer.from(text, 'utf16le').toString('utf16le')
