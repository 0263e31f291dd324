/** The entry point of `bin/monclave`. */
import { wholeProgram } from './program.ts'

await wholeProgram((code) => {
  process.exitCode = code
}).parseAsync(process.argv)
