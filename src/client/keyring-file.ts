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
  if (E.isRight(keyring)) return keyring
  const lacksFinalNewline = E.isRight(parseKeyring(Buffer.concat([bytes.right, Buffer.from('\n')])))
  return E.left(
    `${path}: ${lacksFinalNewline ? 'the last line has no line end; add one if the file is complete' : keyring.left.what}`,
  )
}
