import { existsSync } from 'node:fs'
import type { Options } from '../config/options.ts'

/** The first of the files in option `keyring` that exists. */
export const keyringPath = (options: Options): string | undefined =>
  options
    .string('keyring')
    .split(/[,;]/)
    .map((path) => path.trim())
    .find((path) => path !== '' && existsSync(path))
