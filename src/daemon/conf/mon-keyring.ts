/** The keyring with which a monitor authenticates to the other monitors. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { type KeyMap, NO_ENTRIES } from '#ceph/auth/entity-auth.ts'
import type { Options } from '#ceph/config/options.ts'
import { requiredMethods } from '#service/auth/auth-options.ts'
import { readKeyring } from './keyring-file.ts'
import { keyringPath } from './keyring-path.ts'

/** Whether cephx is enabled for daemons or for clients. Source: ceph src/mon/Monitor.cc is_keyring_required. */
export const isKeyringRequired = (options: Options): boolean =>
  (['auth_cluster_required', 'auth_service_required'] as const).some((name) =>
    requiredMethods(options, name).includes('cephx'),
  )

/** Reads the keyring in the data directory or, if there is none, the file in the option `keyring`. Errors: a message for the user. */
export const readMonKeyring = (options: Options): E.Either<string, KeyMap> => {
  if (!isKeyringRequired(options)) return E.right(NO_ENTRIES)
  const inDirectory = join(options.string('mon_data'), 'keyring')
  const path = existsSync(inDirectory) ? inDirectory : keyringPath(options)
  if (path === undefined) return E.left(`unable to load initial keyring ${options.string('keyring')}`)
  return pipe(
    readKeyring(path),
    E.mapLeft((why) => `unable to load initial keyring ${why}`),
  )
}
