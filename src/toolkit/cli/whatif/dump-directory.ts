/** Writes the directory of `monclave whatif --save`. */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { trySystemCall } from '#io/os/system-error.ts'
import { ALL_DUMP_NAMES, type Dumps } from '#toolkit/whatif/dumps.ts'

/**
 * Writes the dumps. The directory must be new or empty, so that dumps from different times are never mixed. Errors: a message for the user.
 */
export const saveDumps = (directory: string, dumps: Dumps): E.Either<string, void> =>
  E.mapLeft((why: string) => `--save ${directory}: ${why}`)(
    E.flatten(
      trySystemCall((): E.Either<string, void> => {
        if (existsSync(directory) && readdirSync(directory).length > 0)
          return E.left('the directory is not empty; specify a new one')
        mkdirSync(directory, { recursive: true })
        // The osdmap is written last: without it, an incomplete directory cannot be read.
        for (const name of [...ALL_DUMP_NAMES.filter((one) => one !== 'osdmap'), 'osdmap'] as const) {
          const bytes = dumps[name]
          if (bytes !== undefined) writeFileSync(join(directory, name), bytes)
        }
        return E.right(undefined)
      }),
    ),
  )
