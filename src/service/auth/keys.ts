/** Lookup and output of keys, for commands. */
import { type CryptoKey, generateKey, printCryptoKey } from '../../auth/crypto-key.ts'
import {
  capsBytes,
  type CapsMap,
  capsText,
  type EntityAuth,
  type KeyEntry,
  keyMapOf,
  pendingKeyOf,
} from '../../auth/entity-auth.ts'
import type { KeyServer } from '../../auth/key-server.ts'
import { printKeyring } from '../../auth/keyring.ts'
import type { Json } from '../../base/json.ts'
import { byBytes, sortedEntries } from '../../base/ordered.ts'
import { type EntityName, printEntityName } from '../../codec/type/entity-name.ts'
import { utimeOfMs } from '../../codec/type/utime.ts'
import { SINCE } from '../../map/release-rule.ts'
import type { Command, CommandReply, Context } from '../contract.ts'
import { formatted } from '../reply.ts'

/** The committed keys, with the monitor's own keyring as a fallback. */
export const keysOf = (context: Context): KeyServer => ({
  data: context.committed.auth.keys,
  keyring: context.monKeyring,
})

/** Text that `auth` commands return beside their output; empty since release 18. */
export const legacyStatusText = ({ release }: Context, text: string): string =>
  release >= SINCE.quietAuthCommands ? '' : text

/** Capabilities in service order: name and text. */
export const capsTexts = (caps: CapsMap): readonly (readonly [service: string, text: string])[] =>
  sortedEntries(caps, byBytes).map(([service, bytes]) => [service, capsText(bytes) ?? ''])

/** `[service, text, service, text, …]` of a command as stored capabilities; the last entry of a service wins. */
export const capsOfPairs = (pairs: readonly string[]): CapsMap =>
  new Map(
    pairs.flatMap((service, i) => (i % 2 === 0 ? [[service, capsBytes(pairs[i + 1] ?? '')] as const] : [])),
  )

/** A fresh key for `name`. */
export const freshKey = ({ entropy, now }: Context, name: EntityName, type: number): CryptoKey =>
  generateKey(entropy, `key of ${printEntityName(name)}`, utimeOfMs(now), type)

/** `{"key": …}`. Source: ceph src/auth/Crypto.cc CryptoKey::encode_formatted. */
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

/** A keyring of `entries` as text. */
export const keyringText = (entries: readonly KeyEntry[]): string => printKeyring(keyMapOf(entries))

/** An entity as a keyring, or as JSON. */
export const printEntityWithCaps = (command: Command, entry: KeyEntry): CommandReply =>
  formatted(
    command,
    () => [entityJson(entry)],
    () => keyringText([entry]),
  )

/** The reply of commands that may create an entity: a keyring without capabilities, or JSON with them. */
export const printEntity = (command: Command, entry: KeyEntry): CommandReply =>
  formatted(
    command,
    () => [entityJson(entry)],
    () => keyringText([{ ...entry, auth: { ...entry.auth, caps: new Map() } }]),
  )
