/** Ports for the tests: the test files run in parallel, and each has its own ports. */
import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'

/** Below the ports that the kernel assigns to clients. */
const FIRST = 20_000
const PORTS_PER_FILE = 100

/** The first of the hundred ports that belong to the test file named. */
export const firstPort = (file: string): number => {
  const files = ['.', 'daemons', '../cluster']
    .flatMap((directory) => readdirSync(join(import.meta.dirname, directory)))
    .filter((name) => name.endsWith('.test.ts'))
  return FIRST + PORTS_PER_FILE * files.sort().indexOf(basename(file))
}
