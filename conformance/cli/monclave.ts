/** The program of `bin/monclave`, which is built as one script; src/toolkit/cli/monclave-main.ts runs it. */
import { buildFullProgram } from './program.ts'

export const main = (): Promise<unknown> =>
  buildFullProgram((code) => {
    process.exitCode = code
  }).parseAsync(process.argv)
