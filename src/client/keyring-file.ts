/** Reads keyring files. Errors: a message with the file's path and the cause. */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync } from 'node:fs'
import type { KeyMap } from '../auth/entity-auth.ts'
import { parseKeyring } from '../auth/keyring.ts'
import { trySystemCall } from '../node/os/system-error.ts'

export const readKeyring = (path: string): E.Either<string, KeyMap> => {
  const bytes = trySystemCall(() => readFileSync(path))
  if (E.isLeft(bytes)) return E.left(`${path}: ${bytes.left}`)
  const keyring = parseKeyring(bytes.right)
  return E.isRight(keyring) ? keyring : E.left(`${path}: ${keyring.left.what}`)
}
