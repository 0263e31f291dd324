/** Reads keyring files. Errors: a message with the file's path and the cause. */
import * as E from 'fp-ts/lib/Either.js'
import type { KeyMap } from '#ceph/auth/entity-auth.ts'
import { parseKeyring } from '#ceph/auth/keyring.ts'
import { readLimited } from '#io/os/read-file.ts'

export const readKeyring = (path: string): E.Either<string, KeyMap> => {
  const bytes = readLimited(path, 'configuration')
  if (E.isLeft(bytes)) return E.left(`${path}: ${bytes.left}`)
  const keyring = parseKeyring(bytes.right)
  return E.isRight(keyring) ? keyring : E.left(`${path}: ${keyring.left.what}`)
}
