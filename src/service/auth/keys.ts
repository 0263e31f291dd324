/** Lookup and output of keys, for commands. */
import type { Json } from '#base/json.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { type CryptoKey, generateKey, printCryptoKey } from '#ceph/auth/crypto-key.ts'
import {
  capsBytes,
  type CapsMap,
  capsText,
  type EntityAuth,
  type KeyEntry,
  keyMapOf,
  pendingKeyOf,
} from '#ceph/auth/entity-auth.ts'
import type { KeyServer } from '#ceph/auth/key-server.ts'
import { printKeyring } from '#ceph/auth/keyring.ts'
import { type EntityName, printEntityName } from '#ceph/codec/type/entity-name.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { formatted } from '../command/reply.ts'
import type { Command, CommandReply, Context } from '../contract.ts'

/** The committed keys, with the monitor's own keyring as a fallback. */
export const keysOf = (context: Context): KeyServer => ({
  data: context.services.auth.keys,
  keyring: context.monKeyring,
})

/** Returns the status text that `auth` commands print besides their output; empty since release 18. */
export const legacyStatusText = ({ release }: Context, text: string): string =>
  release >= SINCE.quietAuthCommands ? '' : text

/** Returns the capabilities as pairs of service and text, sorted by service. */
export const capsTexts = (caps: CapsMap): readonly (readonly [service: string, text: string])[] =>
  sortedEntries(caps, byBytes).map(([service, bytes]) => [service, capsText(bytes) ?? ''])

/** Converts a command's `[service, text, service, text, …]` to stored capabilities. The last entry for a service wins. */
export const capsOfPairs = (pairs: readonly string[]): CapsMap =>
  new Map(
    pairs.flatMap((service, i) => (i % 2 === 0 ? [[service, capsBytes(pairs[i + 1] ?? '')] as const] : [])),
  )

/** Generates a new key for `name`. */
export const generateEntityKey = ({ entropy, now }: Context, name: EntityName, type: number): CryptoKey =>
  generateKey(entropy, `key of ${printEntityName(name)}`, utimeOfMs(now), type)

/** Formats a key as `{"key": …}`. Source: ceph src/auth/Crypto.cc CryptoKey::encode_formatted. */
export const keyJson = (auth: EntityAuth): Json => ({ key: printCryptoKey(auth.key) })

export const entityJson = ({ name, auth }: KeyEntry): Json => ({
  entity: printEntityName(name),
  key: printCryptoKey(auth.key),
  pending_key: pendingKeyText(auth),
  caps: new Map(capsTexts(auth.caps)),
})

const pendingKeyText = (auth: EntityAuth): string | undefined => {
  const key = pendingKeyOf(auth)
  return key === undefined ? undefined : printCryptoKey(key)
}

/** Formats `entries` as a keyring file. */
export const keyringText = (entries: readonly KeyEntry[]): string => printKeyring(keyMapOf(entries))

/** Prints an entity and its capabilities as a keyring, or as JSON. */
export const printEntityWithCaps = (command: Command, entry: KeyEntry): CommandReply =>
  formatted(
    command,
    () => [entityJson(entry)],
    () => keyringText([entry]),
  )

/** Builds the reply for commands that may create an entity: a keyring without capabilities, or JSON including the capabilities. */
export const printEntity = (command: Command, entry: KeyEntry): CommandReply =>
  formatted(
    command,
    () => [entityJson(entry)],
    () => keyringText([{ ...entry, auth: { ...entry.auth, caps: new Map() } }]),
  )
