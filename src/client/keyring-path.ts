import { existsSync } from 'node:fs'
import type { Options } from '../config/options.ts'

/** Returns the first existing file among the paths in the option `keyring`. */
export const keyringPath = (options: Options): string | undefined =>
  options
    .string('keyring')
    .split(/[,;]/)
    .map((path) => path.trim())
    .find((path) => path !== '' && existsSync(path))
