/**
 * Adds what a release offers to the names that test/standalone/cli/released.test.slow.ts expects of every later build.
 *
 *   npx tsx tools/capture/released-interface.ts BUILT_CHECKOUT…
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { interfaceOf } from '../harness/package-interface.ts'

const FILE = 'test/fixture/released/interface.json'

// Only this program writes the file.
const released = JSON.parse(readFileSync(FILE, 'utf8')) as Record<string, readonly string[]>
for (const checkout of process.argv.slice(2))
  for (const [owner, names] of Object.entries(await interfaceOf(checkout)))
    released[owner] = [...new Set([...(released[owner] ?? []), ...names])].sort()
writeFileSync(FILE, `${JSON.stringify(released, undefined, 2)}\n`)
