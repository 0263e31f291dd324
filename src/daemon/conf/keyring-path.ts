import * as E from 'fp-ts/lib/Either.js'
import { accessSync, constants, existsSync } from 'node:fs'
import type { Options } from '#ceph/config/options.ts'
import { trySystemCall } from '#io/os/system-error.ts'

/** Splits a search list at commas and semicolons. Ceph splits it at blanks too, so an item with blanks is followed by its parts. */
export const splitSearchList = (text: string): readonly string[] =>
  [...new Set(text.split(/[,;]/).flatMap((item) => [item.trim(), ...item.split(/\s+/)]))].filter(
    (path) => path !== '',
  )

/**
 * Returns the first readable file among the paths in the option `keyring`; else the first that exists, for its error message.
 * Source: ceph src/common/config.cc ceph_resolve_file_search.
 */
export const keyringPath = (options: Options): string | undefined => {
  const paths = splitSearchList(options.string('keyring')).filter((path) => existsSync(path))
  return paths.find((path) => E.isRight(trySystemCall(() => accessSync(path, constants.R_OK)))) ?? paths[0]
}
