/**
 * `make mutants`: puts known bugs into a copy of the source, one at a time, and prints which test finds each.
 *
 *   node tools/mutant/main.ts [--only REGEXP] [--jobs N] [--remember | --promises | --check]
 *
 * REGEXP selects by the name of a bug or of its kind. A test that finds one is run without a bug too, and must pass then.
 * finder.json has the test, with its seed, that has found each bug before: it runs first, and the other checks of the kind only
 * if it passes. `--remember` updates that file.
 * `--promises` tries the bugs of promise.ts instead, each only with the tests that it lists for the promise; all must be found.
 * `--check` tries the bugs of anywhere.ts with the simulator of `make check` and a part of `make test`; graphs and traces are not run.
 * The exit code is 1 when a bug of safety is not found, or fewer than 95 % of all.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { wholeNumber } from '../harness/whole-number.ts'
import finders from './finder.json' with { type: 'json' }
import { KINDS } from './kinds.ts'
import type { Check, Mutant, MutantKind } from './mutant.ts'
import { PROMISES, WHOLE_CHECK } from './promise.ts'
import { type Failure, makeCopy, runCheck, startsMonitors } from './run-check.ts'

const SHARE_MIN = 0.95
/** With `--check`: how many bugs may survive, of any kind. */
const CHECK_MISSED_MAX = 3

const { values: options } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    jobs: { type: 'string', default: String(availableParallelism()) },
    remember: { type: 'boolean', default: false },
    promises: { type: 'boolean', default: false },
    check: { type: 'boolean', default: false },
  },
})
const kinds = options.check ? [WHOLE_CHECK] : options.promises ? PROMISES : KINDS
if (kinds !== KINDS && options.remember)
  throw new Error('--promises and --check do not use finder.json: leave out --remember')

interface Result {
  readonly kind: MutantKind
  readonly mutant: Mutant
  readonly found: Failure | undefined
}

const finderOf = new Map<string, Check>(kinds === KINDS ? Object.entries(finders) : [])

let portsFree: Promise<unknown> = Promise.resolve()

/** A test's monitors have fixed ports, so such tests run one at a time. */
const outcomeOf = (directory: string, check: Check): Promise<Failure | number> => {
  if (!startsMonitors(check)) return runCheck(directory, check)
  const outcome = portsFree.then(() => runCheck(directory, check))
  portsFree = Promise.allSettled([outcome])
  return outcome
}

const failureOf = async (directory: string, check: Check): Promise<Failure | undefined> => {
  const outcome = await outcomeOf(directory, check)
  if (outcome === 0) throw new Error(`${check.join(' ')} was skipped: tools/ci/packages says what is missing`)
  return typeof outcome === 'number' ? undefined : outcome
}

const firstFinding = async (
  directory: string,
  kind: MutantKind,
  mutant: Mutant,
): Promise<Failure | undefined> => {
  const finder = finderOf.get(mutant.name)
  // A test of that title may no longer exist.
  const outcome = finder === undefined ? 0 : await outcomeOf(directory, finder)
  if (typeof outcome !== 'number') return outcome
  for (const check of kind.checks) {
    const failure = await failureOf(directory, check)
    if (failure !== undefined) return failure
  }
  return undefined
}

/** By the words of a check: how it fails without a bug. */
const ownFailures = new Map<string, Promise<Failure | undefined>>()

const tryMutant = async (directory: string, kind: MutantKind, mutant: Mutant): Promise<Result> => {
  const file = join(directory, 'src', mutant.file)
  const text = readFileSync(file, 'utf8')
  writeFileSync(
    file,
    text.replaceAll(mutant.from, () => mutant.to),
  )
  const found = await firstFinding(directory, kind, mutant)
  writeFileSync(file, text)
  if (found === undefined) return { kind, mutant, found }
  const words = found.by.join(' ')
  if (!ownFailures.has(words)) ownFailures.set(words, failureOf(directory, found.by))
  const own = await ownFailures.get(words)
  if (own !== undefined) throw new Error(`${words} fails without a bug too: ${own.says}`)
  return { kind, mutant, found }
}

const nameOf = ([file = '', , title = '']: Check): string => {
  const [, world] = /the world ("\w+")/.exec(title) ?? []
  return world === undefined ? file : `simulation ${world}`
}

const howFound = ({ by, says }: Failure): string =>
  `${nameOf(by)}${/ with seed \d+/.exec(by.join(' '))?.[0] ?? ''}: ${says.slice(0, 100)}`

const remember = (mutant: Mutant, { by }: Failure): void => {
  finderOf.set(mutant.name, by)
  const names = KINDS.flatMap(({ mutants }) => mutants.map(({ name }) => name))
  const lines = names.flatMap((name) =>
    finderOf.has(name) ? [`  "${name}": ${JSON.stringify(finderOf.get(name))}`] : [],
  )
  writeFileSync(join(import.meta.dirname, 'finder.json'), `{\n${lines.join(',\n')}\n}\n`)
}

const chosen = kinds
  .flatMap((kind) => kind.mutants.map((mutant) => ({ kind, mutant })))
  .filter(({ kind, mutant }) => [kind.title, mutant.name].some((name) => new RegExp(options.only).test(name)))
if (chosen.length === 0)
  throw new Error(
    `--only ${options.only} matches no bug; the kinds are ${kinds.map(({ title }) => title).join(', ')}`,
  )
const results: Result[] = []
const queue = chosen.values()
await Promise.all(
  Array.from({ length: wholeNumber('jobs', options.jobs) }, async (_, job) => {
    const directory = makeCopy(String(job))
    for (const { kind, mutant } of queue) {
      const result = await tryMutant(directory, kind, mutant)
      const how = result.found === undefined ? 'NOT FOUND' : howFound(result.found)
      if (options.remember && result.found !== undefined) remember(mutant, result.found)
      console.log(`${results.push(result)}/${chosen.length} ${kind.title}, ${mutant.name}: ${how}`)
    }
  }),
)

const share = (of: readonly Result[]): string => `${of.filter(({ found }) => found).length} of ${of.length}`
const ofSafety = (of: readonly Result[]): readonly Result[] =>
  of.filter(({ mutant }) => mutant.isLiveness !== true)
const width = Math.max(...kinds.map(({ title }) => title.length)) + 2
console.log(`\n${'kind'.padEnd(width)}${'found'.padEnd(12)}${'of safety'.padEnd(12)}found by`)
for (const kind of kinds) {
  const own = results.filter((result) => result.kind === kind)
  const names = own.flatMap(({ found }) => (found === undefined ? [] : [nameOf(found.by)]))
  const by = [...new Set(names)].map((name) => `${name} ${names.filter((other) => other === name).length}`)
  if (own.length > 0)
    console.log(
      `${kind.title.padEnd(width)}${share(own).padEnd(12)}${share(ofSafety(own)).padEnd(12)}${by.join(', ')}`,
    )
}
console.log(`${'all'.padEnd(width)}${share(results).padEnd(12)}${share(ofSafety(results))}`)
const missed = results.filter(({ found }) => found === undefined)
const missedMax = options.promises ? 0 : (1 - SHARE_MIN) * results.length
const isGood = options.check
  ? missed.length <= CHECK_MISSED_MAX
  : ofSafety(missed).length === 0 && missed.length <= missedMax
process.exitCode = isGood ? 0 : 1
