/** A client's key. Source: ceph src/auth/KeyRing.cc KeyRing::from_ceph_context; src/auth/AuthRegistry.cc _refresh_config. */
import * as E from 'fp-ts/lib/Either.js'
import { fileText } from '#base/text.ts'
import { AUTH_METHOD } from '#ceph/auth/contract.ts'
import { type CryptoKey, isUsableKey, parseCryptoKey } from '#ceph/auth/crypto-key.ts'
import { entryOf } from '#ceph/auth/entity-auth.ts'
import { type EntityName, printEntityName } from '#ceph/codec/type/entity-name.ts'
import type { Options } from '#ceph/config/options.ts'
import { readKeyring } from '#daemon/conf/keyring-file.ts'
import { keyringPath } from '#daemon/conf/keyring-path.ts'
import { readLimited } from '#io/os/read-file.ts'

export interface ClientKey {
  /** Absent if the client can only log in with the method none. */
  readonly key?: CryptoKey | undefined
  /** Why there is no key, although the client may use cephx. */
  readonly whyNoKey?: string | undefined
}

const parseKey = (text: string): E.Either<string, ClientKey> => {
  const key = parseCryptoKey(text.trim())
  return key !== undefined && isUsableKey(key)
    ? E.right({ key })
    : E.left('the option key or keyfile has no valid key: use the output of `ceph auth get-key`')
}

/** The options `key` and `keyfile` take precedence over the keyring. */
const findKey = (options: Options, name: EntityName): E.Either<string, ClientKey> => {
  const [key, keyfile] = [options.string('key'), options.string('keyfile')]
  if (key !== '') return parseKey(key)
  if (keyfile !== '') {
    const text = E.map(fileText)(readLimited(keyfile, 'configuration'))
    return E.isLeft(text) ? E.left(`keyfile ${keyfile}: ${text.left}`) : parseKey(text.right)
  }
  const path = keyringPath(options)
  if (path === undefined)
    return E.right({ whyNoKey: `unable to find a keyring on ${options.string('keyring')}` })
  const keyring = readKeyring(path)
  if (E.isLeft(keyring)) return keyring
  const entry = entryOf(keyring.right, name)
  return E.right(
    entry === undefined
      ? { whyNoKey: `${path} has no key for ${printEntityName(name)}` }
      : { key: entry.key },
  )
}

/** A missing key is an error only if `methods` has nothing but cephx. Errors: a message for the user. */
export const readClientKey = (
  options: Options,
  name: EntityName,
  methods: readonly number[],
): E.Either<string, ClientKey> =>
  methods.includes(AUTH_METHOD.cephx)
    ? E.flatMap(findKey(options, name), (found) =>
        found.whyNoKey === undefined || methods.includes(AUTH_METHOD.none)
          ? E.right(found)
          : E.left(found.whyNoKey),
      )
    : E.right({})
