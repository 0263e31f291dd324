/** Ceph's uuid_d as lower-case text with dashes. Grammar: 16 raw bytes. */
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'

export const UUID_ZERO = '00000000-0000-0000-0000-000000000000'
const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/i

export const isUuid = (text: string): boolean => UUID.test(text)

// The text is built in a buffer, because V8 keeps a concatenated string as a dozen objects, and an osdmap has a uuid for each OSD.
const scratch = Buffer.from(UUID_ZERO, 'latin1')
const DIGITS_AT = [0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34]
const HEX_DIGITS = '0123456789abcdef'

/** Formats 16 raw bytes as a uuid. */
export const uuidOfBytes = (bytes: Buffer): string => {
  for (let i = 0; i < UUID_BYTES; i++) {
    const byte = bytes[i] ?? 0
    const at = DIGITS_AT[i] ?? 0
    scratch[at] = HEX_DIGITS.charCodeAt(byte >> 4)
    scratch[at + 1] = HEX_DIGITS.charCodeAt(byte & 0xf)
  }
  return scratch.toString('latin1')
}

export const UUID_BYTES = 16

/** Writes the 16 bytes of `uuid` at offset `at`; if the text is too short, the rest is filled with zeros. */
export const writeUuid = (bytes: Buffer, at: number, uuid: string): void => {
  const written = bytes.write(uuid.replaceAll('-', ''), at, UUID_BYTES, 'hex')
  if (written < UUID_BYTES) bytes.fill(0, at + written, at + UUID_BYTES)
}

export const decodeUuid = (r: Reader): string => uuidOfBytes(r.raw(UUID_BYTES))
export const encodeUuid = (w: Writer, uuid: string): void => {
  w.fixed(UUID_BYTES, (bytes, at) => {
    writeUuid(bytes, at, uuid)
  })
}
