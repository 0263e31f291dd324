/** The entry point of `bin/monclave`. */
import { buildFullProgram } from './program.ts'

await buildFullProgram((code) => {
  process.exitCode = code
}).parseAsync(process.argv)
