/**
 * Stand-ins for secrets, written over them. A stand-in has the length of its secret and depends on nothing that is secret, so all
 * monitors choose the same one: for a key of cephx it is the time of its creation, repeated, and for a value of `config-key` it
 * is `xxx…`. Every function here changes the bytes that it is given, which must be a copy.
 */
import * as E from 'fp-ts/lib/Either.js'
import { keyServerIncrementalOf } from '../auth/auth-incremental.ts'
import { decodeAuthFull, decodeAuthIncrementals } from '../auth/auth-version.ts'
import { type CryptoKey, parseCryptoKey, printCryptoKey } from '../auth/crypto-key.ts'
import type { EntityAuth } from '../auth/entity-auth.ts'
import type { RotatingByService } from '../auth/key-server-data.ts'
import { decodeFrom, Reader } from '../codec/reader.ts'
import { encodeUtime } from '../codec/type/utime.ts'
import { encoded } from '../codec/writer.ts'
import { PAXOS_PREFIX } from '../paxos/state.ts'
import { CONFIG_PREFIX, HISTORY_PREFIX } from '../service/config/load.ts'
import { decodeDelta } from '../service/kv/delta.ts'
import { KV_PREFIX } from '../service/kv/state.ts'

export const HIDDEN = 'x'

export const hideKey = ({ created, secret }: CryptoKey): void =>
  void secret.fill(encoded((w) => encodeUtime(w, created)))

/** `key` with a stand-in for its secret; the key itself is not changed. */
export const standInKey = (key: CryptoKey): CryptoKey => {
  const copy = { ...key, secret: Buffer.alloc(key.secret.length) }
  hideKey(copy)
  return copy
}

/** The text of a key of either type with a secret of 16 or 32 bytes: see auth/crypto-key.ts. */
const KEY_TEXT = /A[Qg][A-D][A-Za-z0-9+/]{11}AA(?:[A-Za-z0-9+/]{22}==|[A-Za-z0-9+/]{43}=)/g

/** Keys as keyrings and commands spell them, wherever they are. */
export const hideKeyTexts = (bytes: Buffer): void => {
  for (const found of bytes.toString('latin1').matchAll(KEY_TEXT)) {
    const key = parseCryptoKey(found[0])
    if (key === undefined) continue
    const text = printCryptoKey(standInKey(key))
    if (text.length === found[0].length) bytes.write(text, found.index, 'latin1')
  }
}

/** The monitor itself reads the values below these. */
const READ_BY_MONITOR = [CONFIG_PREFIX, HISTORY_PREFIX, 'monclave/']

/** Whether the value of this key of `config-key` gets a stand-in. */
export const isHiddenKey = (key: string): boolean => !READ_BY_MONITOR.some((start) => key.startsWith(start))

const PREFIXES_WITH_SECRETS = ['auth', 'kv', KV_PREFIX, PAXOS_PREFIX]
const VERSION = /^\d+$/
const FULL_VERSION = /^full_\d+$/

/** The secrets in a value of the store, except for keys as text. What cannot be decoded is hidden as a whole. */
export const hideStored = (prefix: string, key: string, value: Buffer): void => {
  if (!areFound(prefix, key, value)) value.fill(HIDDEN)
}

const areFound = (prefix: string, key: string, value: Buffer): boolean => {
  if (prefix === KV_PREFIX) return !isHiddenKey(key)
  if (prefix === 'auth' && FULL_VERSION.test(key)) return hideAllKeys(value)
  if (!VERSION.test(key)) return true
  if (prefix === PAXOS_PREFIX) return hideInTransaction(value)
  if (prefix === 'kv') return hideDelta(value)
  return prefix !== 'auth' || hideChangedKeys(value)
}

const hideDelta = (value: Buffer): boolean => {
  const delta = decodeFrom(decodeDelta, value)
  if (E.isLeft(delta)) return false
  for (const [key, bytes] of delta.right) if (isHiddenKey(key)) bytes?.fill(HIDDEN)
  return true
}

const hideEntity = ({ key, pendingKey }: EntityAuth): void => {
  hideKey(key)
  if (pendingKey !== undefined) hideKey(pendingKey)
}

const hideRotating = (rotating: RotatingByService): void => {
  for (const { secrets } of rotating.values()) for (const { key } of secrets.values()) hideKey(key)
}

// Decoded secrets are views of `value`.
const hideAllKeys = (value: Buffer): boolean => {
  const full = decodeFrom(decodeAuthFull, value)
  if (E.isLeft(full)) return false
  for (const { auth } of full.right.keys.secrets.values()) hideEntity(auth)
  hideRotating(full.right.keys.rotating)
  return true
}

const hideChangedKeys = (value: Buffer): boolean => {
  const records = decodeFrom(decodeAuthIncrementals, value)
  if (E.isLeft(records)) return false
  return records.right.every((record) => {
    if (record._tag === 'GlobalId') return true
    const change = keyServerIncrementalOf(record.data)
    if (E.isLeft(change)) return false
    if (change.right.op === 'setRotating') hideRotating(change.right.rotating)
    else hideEntity(change.right.auth)
    return true
  })
}

const ENVELOPE_BYTES = 6

/** Whether these bytes have the envelope of a transaction, as a value of Paxos and a chunk of a store copy do. */
export const isTransaction = (bytes: Buffer): boolean =>
  bytes.length > ENVELOPE_BYTES &&
  bytes[0] === 2 &&
  bytes[1] === 1 &&
  bytes.readUInt32LE(2) === bytes.length - ENVELOPE_BYTES

/**
 * False if it is not a transaction. Every value that a monitor receives passes through here, so the operations that have no
 * secrets are skipped without being decoded. Grammar: store/transaction.ts.
 */
export const hideInTransaction = (bytes: Buffer): boolean => {
  const r = new Reader(bytes)
  const hideInOp = (): void => {
    r.u8()
    const prefix = r.oneOf(PREFIXES_WITH_SECRETS)
    if (prefix !== undefined) hideStored(prefix, r.string(), r.blob())
  }
  r.versioned(2, () => {
    for (let left = r.count(); left > 0 && !r.failed; left--) r.versioned(2, hideInOp)
  })
  return !r.failed
}
