/**
 * `make beyond-bounds`: looks for violations outside the bounds of the manifest's models.
 *
 *   --behaviours N   number of random five-monitor behaviours per specification to replay on the code
 *   --seconds N      time limit for searching each model with one bound raised; the same limit applies to its simulation
 *   --seed N, --workers N
 *   NAME …           run only the checks whose names begin with one of these prefixes
 */
import { randomInt } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { readManifest } from '#conformance/tlc/manifest.ts'
import { wholeNumber } from '#tools/harness/whole-number.ts'
import { checkBehaviours, SPEC_NAMES } from './behaviour.ts'
import { checkRaisedModel, raisedModels } from './raised.ts'

const DEPTH = 400

type Check = readonly [name: string, run: () => Promise<E.Either<string, string>>]

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    behaviours: { type: 'string', default: '50' },
    seconds: { type: 'string', default: '15' },
    seed: { type: 'string', default: String(randomInt(1, 1_000_000)) },
    workers: { type: 'string', default: String(availableParallelism()) },
  },
})
const count = wholeNumber('behaviours', values.behaviours)
const seconds = wholeNumber('seconds', values.seconds)
const seed = wholeNumber('seed', values.seed)
const workerCount = wholeNumber('workers', values.workers)

const manifest = await readManifest()
if (E.isLeft(manifest)) throw new Error(manifest.left)

const checks = [
  ...SPEC_NAMES.map((specName): Check => [
    `Random${specName}`,
    () => checkBehaviours(specName, { seed, count, depth: DEPTH }),
  ]),
  ...raisedModels(manifest.right).map((model): Check => [
    model.name,
    () => checkRaisedModel(model, { seconds, seed, workerCount }),
  ]),
].filter(([name]) => positionals.length === 0 || positionals.some((prefix) => name.startsWith(prefix)))

const unknown = positionals.find((prefix) => !checks.some(([name]) => name.startsWith(prefix)))
if (unknown !== undefined) throw new Error(`no check begins with '${unknown}'`)

console.log(`${checks.length} checks, seed ${seed}`)
let failedCount = 0
for (const [index, [name, run]] of checks.entries()) {
  const result = await run()
  if (E.isLeft(result)) failedCount++
  console.log(
    `${E.isLeft(result) ? 'FAIL' : 'ok  '} ${index + 1}/${checks.length} ${name}: ${E.toUnion(result)}`,
  )
}
console.log(`${checks.length - failedCount} passed, ${failedCount} failed`)
process.exitCode = failedCount === 0 && checks.length > 0 ? 0 : 1
