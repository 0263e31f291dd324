/**
 * EntityAuth: an entity's key and its capabilities, one text per service.
 *
 * Grammar: EntityAuth = u8 2 | 3, u64 auid (all ones), CryptoKey, map string → blob { string }, version 3: CryptoKey pending
 * Source:  ceph src/auth/Auth.h EntityAuth.
 */
import { byBytes } from '#base/ordered.ts'
import { decodeFrom, type Reader } from '../codec/reader.ts'
import { type EntityName, entityNameKey } from '../codec/type/entity-name.ts'
import { toBytes, type Writer } from '../codec/writer.ts'
import { type CryptoKey, decodeCryptoKey, encodeCryptoKey, NO_KEY, sameKey } from './crypto-key.ts'

/** The default auid. Before Luminous, an auid identified the owner of a pool. */
export const AUTH_UID_DEFAULT = 0xffff_ffff_ffff_ffffn

/** Capabilities by service name. A value should be an encoded string; it is kept as bytes because it may be malformed. */
export type CapsMap = ReadonlyMap<string, Buffer>

export interface EntityAuth {
  readonly key: CryptoKey
  readonly caps: CapsMap
  /** See `pendingKeyOf`. Absent in records from before 17.2.6, which keep their encoding. */
  readonly pendingKey?: CryptoKey
}

/** Returns the entity's pending key, which replaces its active key on first use; undefined if there is none. */
export const pendingKeyOf = ({ pendingKey }: EntityAuth): CryptoKey | undefined =>
  pendingKey === undefined || pendingKey.secret.length === 0 ? undefined : pendingKey

/** Returns `auth` with its pending key promoted to be the active key. */
export const withPendingKeyPromoted = (auth: EntityAuth): EntityAuth => ({
  ...auth,
  key: pendingKeyOf(auth) ?? auth.key,
  pendingKey: NO_KEY,
})

/** Returns whether `key` is the entity's active key or its pending key. */
export const isKeyOf = (auth: EntityAuth, key: CryptoKey): boolean =>
  sameKey(auth.key, key) || (auth.pendingKey !== undefined && sameKey(auth.pendingKey, key))

/** Converts `auth` so that it is encoded with or without the field for the pending key, which Ceph 17.2.6 added. */
export const convertEntityAuth = (auth: EntityAuth, hasPendingKey: boolean): EntityAuth => {
  if ((auth.pendingKey !== undefined) === hasPendingKey) return auth
  const { key, caps } = auth
  return hasPendingKey ? { key, caps, pendingKey: NO_KEY } : { key, caps }
}

/** One entity of a keyring or of the key server. */
export interface KeyEntry {
  readonly name: EntityName
  readonly auth: EntityAuth
}

/** Entities by `entityNameKey`, which sorts as Ceph's std::map does. */
export type KeyMap = ReadonlyMap<string, KeyEntry>

export const NO_ENTRIES: KeyMap = new Map()

export const keyMapOf = (entries: Iterable<KeyEntry>): KeyMap =>
  new Map([...entries].map((entry) => [entityNameKey(entry.name), entry]))

export const entryOf = (map: KeyMap, name: EntityName): EntityAuth | undefined =>
  map.get(entityNameKey(name))?.auth

export const encodeEntityAuth = (w: Writer, auth: EntityAuth): void => {
  w.u8(auth.pendingKey === undefined ? 2 : 3)
  w.u64(AUTH_UID_DEFAULT)
  encodeCryptoKey(w, auth.key)
  w.map(
    auth.caps,
    byBytes,
    (out, service) => out.string(service),
    (out, caps) => out.blob(caps),
  )
  if (auth.pendingKey !== undefined) encodeCryptoKey(w, auth.pendingKey)
}

export const decodeEntityAuth = (r: Reader): EntityAuth => {
  const structV = r.u8()
  if (structV >= 2) r.u64()
  const auth = { key: decodeCryptoKey(r), caps: r.map(r.string, r.blob) }
  return structV >= 3 ? { ...auth, pendingKey: decodeCryptoKey(r) } : auth
}

/** Encodes a capability's text in its stored form. */
export const capsBytes = (text: string): Buffer => toBytes((w) => w.string(text))

/** Returns the text of a stored capability; undefined when the bytes are not an encoded string. */
export const capsText = (bytes: Buffer): string | undefined => {
  const decoded = decodeFrom((r) => r.string(), bytes)
  return decoded._tag === 'Right' ? decoded.right : undefined
}

/** Builds a `CapsMap` from capability texts, keyed by service name. */
export const capsMapOf = (texts: Readonly<Record<string, string>>): CapsMap =>
  new Map(Object.entries(texts).map(([service, text]) => [service, capsBytes(text)]))
