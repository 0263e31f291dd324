/**
 * Chooses the type of a new key: the type that the command specifies, otherwise the monmap's preferred type.
 *
 * Errors: EINVAL for a type that is unknown, not allowed for login, or too weak for this cluster.
 * Source: ceph src/mon/AuthMonitor.cc AuthMonitor::get_cipher_type (20).
 */
import * as E from 'fp-ts/lib/Either.js'
import { CRYPTO_TYPE, cryptoTypeName, cryptoTypeOfName } from '#ceph/codec/type/crypto-type.ts'
import { ERRNO } from '#ceph/errno.ts'
import { failed } from '../command/reply.ts'
import type { CommandReply, Context } from '../contract.ts'
import { NO_CIPHERS } from '../monmap/ciphers.ts'

const PREFERRED = 'preferred'

const refuse = (text: string): E.Either<CommandReply, never> => E.left(failed(ERRNO.EINVAL, text))

export const newKeyType = (
  { monmap: { ciphers }, options }: Context,
  typeName = PREFERRED,
): E.Either<CommandReply, number> => {
  // A monmap without a cipher policy predates configurable key types.
  if (ciphers === undefined)
    return typeName === PREFERRED || typeName === cryptoTypeName(CRYPTO_TYPE.aes)
      ? E.right(CRYPTO_TYPE.aes)
      : refuse(`key type ${typeName}: ${NO_CIPHERS}`)
  const type = typeName === PREFERRED ? ciphers.preferred : cryptoTypeOfName(typeName)
  if (type === undefined) return refuse(`invalid key type: ${typeName}`)
  const name = typeName === PREFERRED ? `\`preferred' AKA ${cryptoTypeName(type)}` : typeName
  const isStrong = type === CRYPTO_TYPE.aes256k
  const isWeakAllowed = type !== CRYPTO_TYPE.none && options.bool('mon_auth_allow_insecure_key')
  if (!isStrong && !isWeakAllowed)
    return refuse(`creating key with insecure key type ("${name}") not allowed`)
  return ciphers.allowed.has(type)
    ? E.right(type)
    : refuse(`refusing to create key with type (${name}) that cannot be used for auth (auth_allowed_ciphers)`)
}
