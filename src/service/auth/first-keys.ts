/**
 * Builds the first proposal of the auth service. The mkfs keyring may contain a key for each daemon, so it is parsed in several steps,
 * while the proposal is encoded.
 *
 * Differs (output): the bootstrap keys of a new cluster use the monmap's preferred cipher. Ceph 20.2.4 always creates them with
 *          type aes256k, which older clients cannot use.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import type { Work } from '#base/work.ts'
import { AUTH_METHOD } from '#ceph/auth/contract.ts'
import type { KeyMap } from '#ceph/auth/entity-auth.ts'
import { initialChanges, withoutMonKey } from '#ceph/auth/initial-keys.ts'
import { parseKeyringWork } from '#ceph/auth/keyring.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { readLater, type StoreWork } from '#ceph/store/long-range.ts'
import type { Context } from '../contract.ts'
import { ciphersOf } from '../monmap/ciphers.ts'
import { authOptionsOf } from './auth-options.ts'
import type { AuthPending } from './state.ts'

export const createInitial = ({ store }: Context): AuthPending => ({
  changes: [],
  mkfsKeyring: store.get('mkfs', 'keyring') ?? Buffer.alloc(0),
})

/** Returns `pending` with its `mkfsKeyring` (if any) replaced by the changes that create the cluster's first keys. */
export function* withFirstKeys(context: Context, pending: AuthPending): StoreWork<AuthPending> {
  if (pending.mkfsKeyring === undefined) return pending
  const ciphers = ciphersOf(context)
  const options = authOptionsOf(context)
  const needsKeys = [...options.clusterMethods, ...options.serviceMethods].includes(AUTH_METHOD.cephx)
  const keys = needsKeys ? yield* parseMkfsKeyring(pending.mkfsKeyring) : undefined
  // This generates random keys, so like a store read it must run within a step, where it is recorded for replay.
  const firstChanges = yield* readLater(() =>
    initialChanges(keys, options, utimeOfMs(context.now), context.entropy, ciphers?.preferred),
  )
  yield firstChanges.length
  return { changes: [...firstChanges, ...pending.changes] }
}

function* parseMkfsKeyring(bytes: Buffer): Work<KeyMap> {
  const keyring = yield* parseKeyringWork(bytes)
  invariant(E.isRight(keyring), 'mkfs/keyring in the store is not a keyring')
  return withoutMonKey(keyring.right)
}
