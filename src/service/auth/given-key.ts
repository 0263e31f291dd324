/**
 * Parses keys that a client supplies. In a cluster without a cipher policy, Ceph's programs cannot read the newer key types, and a single
 * such key makes a whole keyring unreadable for them.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { Work } from '#base/work.ts'
import { type CryptoKey, parseCryptoKey } from '#ceph/auth/crypto-key.ts'
import type { KeyMap } from '#ceph/auth/entity-auth.ts'
import { parseKeyringWork } from '#ceph/auth/keyring.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import type { Context } from '../contract.ts'
import { ciphersOf } from '../monmap/ciphers.ts'

const isSupportedType = (context: Context, { type }: CryptoKey): boolean =>
  type !== CRYPTO_TYPE.aes256k || ciphersOf(context) !== undefined

/**
 * Parses the key in `text`, which may contain line breaks because it comes from a file or a program's output. Returns undefined if the key
 * is not valid in this cluster.
 *
 * Source: ceph src/common/armor.c ceph_unarmor.
 */
export const parseClientKey = (context: Context, text: string): CryptoKey | undefined => {
  const key = parseCryptoKey(text.replaceAll(/\r?\n/g, ''))
  return key !== undefined && isSupportedType(context, key) ? key : undefined
}

/** Parses the keyring that was sent with a command; returns its entities or an error message. */
export function* parseClientKeyring(context: Context, input: Buffer): Work<E.Either<string, KeyMap>> {
  const keyring = yield* parseKeyringWork(input)
  if (E.isLeft(keyring)) return E.left(keyring.left.what)
  const unsupportedEntry = [...keyring.right.values()].find(({ auth }) => !isSupportedType(context, auth.key))
  return unsupportedEntry === undefined
    ? keyring
    : E.left(`error setting modifier for [${printEntityName(unsupportedEntry.name)}] type=key`)
}
