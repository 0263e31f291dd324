/**
 * Overwrites secrets with placeholders. A placeholder has the length of its secret and depends on nothing that is secret, so all monitors
 * choose the same placeholder: for a cephx key it is the key's creation time, repeated, and for a `config-key` value it is `xxx…`. The
 * `hide…` functions modify the bytes in place, so callers must pass a copy.
 */
import * as E from 'fp-ts/lib/Either.js'
import { decodeAuthData } from '#ceph/auth/auth-incremental.ts'
import { decodeAuthFull, decodeAuthIncrementals } from '#ceph/auth/auth-version.ts'
import { type CryptoKey, parseCryptoKey, printCryptoKey } from '#ceph/auth/crypto-key.ts'
import type { EntityAuth } from '#ceph/auth/entity-auth.ts'
import type { RotatingByService } from '#ceph/auth/key-server-data.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodeRememberedReplies } from '#ceph/codec/type/remembered-reply.ts'
import { encodeUtime } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { REQUEST_PREFIX } from '#monitor/commit/reply-cache.ts'
import { CONFIG_PREFIX, HISTORY_PREFIX } from '#service/config/load.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { hasTextAt } from './json-fields.ts'
import { optionOfKey, PLACEHOLDER, redactConf, redactSettingBytes } from './redact-option.ts'

export const redactKey = ({ created, secret }: CryptoKey): void =>
  void secret.fill(toBytes((w) => encodeUtime(w, created)))

/** Returns a copy of `key` with its secret redacted. */
export const redactedKey = (key: CryptoKey): CryptoKey => {
  const copy = { ...key, secret: Buffer.alloc(key.secret.length) }
  redactKey(copy)
  return copy
}

/** Matches the base64 form of a cephx key of either type, with a secret of 16 or 32 bytes: see ceph/auth/crypto-key.ts. */
const KEY_TEXT = /A[Qg][A-D][A-Za-z0-9+/]{11}AA(?:[A-Za-z0-9+/]{22}==|[A-Za-z0-9+/]{43}=)/g

const KEY_MARK = Buffer.from('AA')
const KEY_MARK_OFFSET = 14

/** Returns the first offset at which KEY_TEXT may match, or a negative number. This avoids converting most blocks to a string. */
const firstPossibleKey = (bytes: Buffer): number => {
  let offset = bytes.indexOf(KEY_MARK, KEY_MARK_OFFSET)
  while (offset >= 0 && bytes[offset - KEY_MARK_OFFSET] !== KEY_MARK[0])
    offset = bytes.indexOf(KEY_MARK, offset + 1)
  return offset - KEY_MARK_OFFSET
}

/** Redacts base64 cephx keys, as used in keyrings and commands, anywhere in the bytes. */
export const redactKeyTexts = (whole: Buffer): void => {
  const first = firstPossibleKey(whole)
  if (first < 0) return
  const bytes = whole.subarray(first)
  for (const found of bytes.toString('latin1').matchAll(KEY_TEXT)) {
    const key = parseCryptoKey(found[0])
    if (key === undefined) continue
    const text = printCryptoKey(redactedKey(key))
    if (text.length === found[0].length) bytes.write(text, found.index, 'latin1')
  }
}

/** The monitor itself reads the values of config-keys with these prefixes. For those that are options, see redact-option.ts. */
const UNREDACTED_PREFIXES = [CONFIG_PREFIX, HISTORY_PREFIX, 'monclave/']

/** Whether the value of this config-key is redacted. */
const isHiddenKey = (key: string): boolean => !UNREDACTED_PREFIXES.some((start) => key.startsWith(start))

const VERSION = /^\d+$/
const FULL_VERSION = /^full_\d+$/

/** Redacts the secrets in a store value, except base64 keys (see `redactKeyTexts`). An undecodable value is redacted entirely. */
export const redactInStoredValue = (prefix: string, key: string, value: Buffer): void => {
  if (!tryHideSecrets(prefix, key, value)) value.fill(PLACEHOLDER)
}

const tryHideSecrets = (prefix: string, key: string, value: Buffer): boolean => {
  if (prefix === KV_PREFIX) {
    redactSettingBytes(optionOfKey(key), value)
    return !isHiddenKey(key)
  }
  if (prefix === REQUEST_PREFIX) redactInReplies(value)
  if (prefix === 'auth' && FULL_VERSION.test(key)) return redactAllKeys(value)
  if (!VERSION.test(key)) return true
  if (prefix === PAXOS_PREFIX) return redactInTransaction(value)
  if (prefix === 'kv') return redactDelta(value, 0, value.length)
  return prefix !== 'auth' || redactChangedKeys(value)
}

/** The reply to `config assimilate-conf` has the lines that were not stored, each of which begins with a tab. */
export const redactInReplyData = (data: Buffer): void => {
  if (data.includes(']\n\t')) redactConf(data)
}

const redactInReplies = (value: Buffer): void => {
  if (!value.includes(']\n\t')) return
  for (const { data } of E.getOrElseW(() => [])(decodeFrom(decodeRememberedReplies, value))) {
    const at = value.indexOf(data)
    redactInReplyData(value.subarray(at, at + data.length))
  }
}

const redactEntity = ({ key, pendingKey }: EntityAuth): void => {
  redactKey(key)
  if (pendingKey !== undefined) redactKey(pendingKey)
}

const redactRotating = (rotating: RotatingByService): void => {
  for (const { secrets } of rotating.values()) for (const { key } of secrets.values()) redactKey(key)
}

// Redacts the keys in a full version of the auth database. Decoded secrets are views of `value`, so overwriting them changes `value`.
const redactAllKeys = (value: Buffer): boolean => {
  const full = decodeFrom(decodeAuthFull, value)
  if (E.isLeft(full)) return false
  for (const { auth } of full.right.keys.secrets.values()) redactEntity(auth)
  redactRotating(full.right.keys.rotating)
  return true
}

const redactChangedKeys = (value: Buffer): boolean => {
  const records = decodeFrom(decodeAuthIncrementals, value)
  if (E.isLeft(records)) return false
  return records.right.every((record) => {
    if (record._tag === 'GlobalId') return true
    const change = decodeAuthData(record.data)
    if (E.isLeft(change)) return false
    if (change.right.op === 'setRotating') redactRotating(change.right.rotating)
    else redactEntity(change.right.auth)
    return true
  })
}

const ENVELOPE_BYTES = 6

/** Whether these bytes start with the ENCODE_START header of a transaction, as Paxos values and store sync chunks do. */
export const isTransaction = (bytes: Buffer): boolean =>
  bytes.length > ENVELOPE_BYTES &&
  bytes[0] === 2 &&
  bytes[1] === 1 &&
  bytes.readUInt32LE(2) === bytes.length - ENVELOPE_BYTES

// Every value that a monitor receives passes through the rest of this file, which therefore decodes and allocates little.

const LENGTH_BYTES = 4
const SHORT_BYTES_MAX = 64
const COMPAT_MAX = 2
const PLACEHOLDER_BYTE = PLACEHOLDER.charCodeAt(0)
const LAST_DIGIT = 0x39
const DECODED_PREFIXES = ['auth', PAXOS_PREFIX, REQUEST_PREFIX]

/** Returns the end offset of the blob or string at `offset`; the result exceeds `end` if the blob does not fit. */
const blobEnd = (bytes: Buffer, offset: number, end: number): number =>
  offset + LENGTH_BYTES > end ? end + 1 : offset + LENGTH_BYTES + bytes.readUInt32LE(offset)

const envelopeEnd = (bytes: Buffer, offset: number, end: number): number =>
  (bytes[offset + 1] ?? 0) > COMPAT_MAX ? end + 1 : blobEnd(bytes, offset + 2, end)

const isEncodedString = (bytes: Buffer, offset: number, end: number, text: string): boolean =>
  end - offset === LENGTH_BYTES + text.length && hasTextAt(bytes, offset + LENGTH_BYTES, text)

/** Like `isHiddenKey`, for the key between the offsets `from` and `end`. */
export const isHiddenKeyAt = (bytes: Buffer, from: number, end: number): boolean => {
  for (const start of UNREDACTED_PREFIXES)
    if (start.length <= end - from && hasTextAt(bytes, from, start)) return false
  return true
}

/** Overwrites a range with the placeholder. Short ranges use a loop, because `Buffer.fill` takes several times as long for them. */
export const redactRange = (bytes: Buffer, from: number, end: number): void => {
  if (end - from > SHORT_BYTES_MAX) bytes.fill(PLACEHOLDER_BYTE, from, end)
  else for (let offset = from; offset < end; offset++) bytes[offset] = PLACEHOLDER_BYTE
}

/** Redacts the value of a config-key, from `from` to `end`. The key is the encoded string from `keyAt` to `keyEnd`. */
const redactKeyValue = (bytes: Buffer, keyAt: number, keyEnd: number, from: number, end: number): void => {
  if (isHiddenKeyAt(bytes, keyAt + LENGTH_BYTES, keyEnd)) redactRange(bytes, from, end)
  else
    redactSettingBytes(
      optionOfKey(bytes.toString('utf8', keyAt + LENGTH_BYTES, keyEnd)),
      bytes.subarray(from, end),
    )
}

/** Redacts the values in an encoded kv delta; false if it is malformed. Grammar: service/kv/delta.ts. */
const redactDelta = (bytes: Buffer, from: number, end: number): boolean => {
  if (end - from < LENGTH_BYTES) return false
  for (
    let remainingCount = bytes.readUInt32LE(from), offset = from + LENGTH_BYTES;
    remainingCount > 0;
    remainingCount--
  ) {
    const keyEnd = blobEnd(bytes, offset, end)
    const next = bytes[keyEnd] === 0 ? keyEnd + 1 : blobEnd(bytes, keyEnd + 1, end)
    if (next > end) return false
    redactKeyValue(bytes, offset, keyEnd, keyEnd + 1 + LENGTH_BYTES, next)
    offset = next
  }
  return true
}

const redactInOp = (bytes: Buffer, offset: number, end: number): boolean => {
  const prefixAt = offset + ENVELOPE_BYTES + 1
  const keyAt = blobEnd(bytes, prefixAt, end)
  const valueAt = blobEnd(bytes, keyAt, end)
  const valueEnd = blobEnd(bytes, valueAt, end)
  if (valueEnd > end) return false
  const from = valueAt + LENGTH_BYTES
  // Prefixes other than KV_PREFIX have secrets only in versions, whose keys end with a digit.
  const mayBeVersion = (bytes[valueAt - 1] ?? 0) <= LAST_DIGIT
  if (isEncodedString(bytes, prefixAt, keyAt, KV_PREFIX))
    redactKeyValue(bytes, keyAt, valueAt, from, valueEnd)
  else if (mayBeVersion && isEncodedString(bytes, prefixAt, keyAt, 'kv')) {
    if (!redactDelta(bytes, from, valueEnd)) redactRange(bytes, from, valueEnd)
  } else if (mayBeVersion)
    for (const prefix of DECODED_PREFIXES)
      if (isEncodedString(bytes, prefixAt, keyAt, prefix))
        redactInStoredValue(
          prefix,
          bytes.toString('latin1', keyAt + LENGTH_BYTES, valueAt),
          bytes.subarray(from, valueEnd),
        )
  return true
}

/** Redacts the secrets in an encoded transaction; false if the bytes are not one. Grammar: ceph/store/transaction.ts. */
export const redactInTransaction = (bytes: Buffer): boolean => {
  const end = envelopeEnd(bytes, 0, bytes.length)
  let offset = ENVELOPE_BYTES + LENGTH_BYTES
  if (end > bytes.length || offset > end) return false
  for (let remainingCount = bytes.readUInt32LE(ENVELOPE_BYTES); remainingCount > 0; remainingCount--) {
    const next = envelopeEnd(bytes, offset, end)
    if (next > end || !redactInOp(bytes, offset, next)) return false
    offset = next
  }
  return true
}
