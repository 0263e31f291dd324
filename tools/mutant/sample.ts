/**
 * `make mutation-sample`: which share of a random sample of Stryker's mutants the tests kill.
 *
 *   node tools/mutant/sample.ts [--seed N] [--size N] [--only REGEXP]
 *
 * `--size` is per area; REGEXP selects among the sample by area or ID. Stryker's instrumenter generates the mutants. Its runner
 * is not used: it cannot draw a sample, and it counts a timeout as detected, which rewards a busy machine.
 */
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { Instrumenter } from '@stryker-mutator/instrumenter'
import { transformSync } from 'esbuild'
import { wholeNumber } from '../harness/whole-number.ts'
import { type Area, AREAS } from './area.ts'
import type { Check } from './mutant.ts'
import { makeCopy, runCheck } from './run-check.ts'

const CHECK_MS_MAX = 240_000

const { values: options } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    size: { type: 'string', default: '15' },
    only: { type: 'string', default: '' },
  },
})
const size = wholeNumber('size', options.size)
const copy = makeCopy('sample')

interface Mutation {
  /** A hash of seed and change. The sample is the lowest IDs, so an edit elsewhere hardly changes it. */
  readonly id: string
  readonly file: string
  readonly description: string
  readonly mutated: () => string
}

const off = (): boolean => false
const instrumenter = new Instrumenter({
  ...{ isTraceEnabled: off, isDebugEnabled: off, isInfoEnabled: off, trace: off, debug: off, info: off },
  ...{ isWarnEnabled: off, isErrorEnabled: off, isFatalEnabled: off },
  ...{ warn: console.error, error: console.error, fatal: console.error },
})

const excerpt = (code: string): string => code.replace(/\s+/g, ' ').slice(0, 70)

const mutationsOf = async (file: string): Promise<readonly Mutation[]> => {
  const content = readFileSync(join(copy, 'src', file), 'utf8')
  const { mutants } = await instrumenter.instrument([{ name: file, content, mutate: true }], {
    plugins: null,
    excludedMutations: [],
    ignorers: [],
    legacyDecorators: false,
  })
  const lines = content.split('\n')
  const offsetOf = ({ line, column }: { line: number; column: number }): number =>
    lines.slice(0, line).reduce((sum, { length }) => sum + length + 1, column)
  return mutants.map(({ location: { start, end }, replacement, mutatorName }) => {
    const original = content.slice(offsetOf(start), offsetOf(end))
    const key = [
      options.seed,
      file,
      lines[start.line - 1],
      lines[start.line],
      start.column,
      original,
      replacement,
    ]
    // The new operator has another precedence.
    const code = mutatorName === 'LogicalOperator' ? `(${replacement})` : replacement
    return {
      id: createHash('sha256').update(key.join('\0')).digest('hex').slice(0, 8),
      file,
      description: `${file}:${start.line + 1} ${excerpt(original)} → ${excerpt(replacement)}`,
      mutated: () => content.slice(0, offsetOf(start)) + code + content.slice(offsetOf(end)),
    }
  })
}

type Verdict = 'killed' | 'survived' | 'timed out'

const verdictOf = async (check: Check): Promise<readonly [Verdict, string]> => {
  try {
    const outcome = await runCheck(copy, check, CHECK_MS_MAX)
    if (typeof outcome === 'number') return ['survived', '']
    return [/^Timeout of \d+ms/.test(outcome.says) ? 'timed out' : 'killed', outcome.by.join(' ')]
  } catch (error) {
    const cause = error instanceof Error ? error.cause : undefined
    if (!(cause instanceof Error && 'signal' in cause)) throw error
    return cause.signal === null
      ? ['killed', 'an exception while the tests load']
      : ['timed out', check.join(' ')]
  }
}

const passing = new Set<Check>()

const requirePass = async (check: Check): Promise<void> => {
  if (passing.has(check)) return
  const outcome = await runCheck(copy, check)
  if (typeof outcome !== 'number' || outcome === 0)
    throw new Error(`${check.join(' ')} does not pass without a mutant: ${JSON.stringify(outcome)}`)
  passing.add(check)
}

const test = async (area: Area, { file, mutated }: Mutation): Promise<readonly [Verdict, string]> => {
  const path = join(copy, 'src', file)
  const original = readFileSync(path)
  // Throws on a syntax error, which would pass for a kill.
  transformSync(mutated(), { loader: 'ts' })
  for (const [files, check] of area.checks) {
    if (!files.test(file)) continue
    await requirePass(check)
    writeFileSync(path, mutated())
    const verdict = await verdictOf(check)
    writeFileSync(path, original)
    if (verdict[0] !== 'survived') return verdict
  }
  return ['survived', '']
}

const sources = readdirSync(join(copy, 'src'), { recursive: true, encoding: 'utf8' }).filter((file) =>
  file.endsWith('.ts'),
)
const summary = []
for (const area of AREAS) {
  const all = (await Promise.all(sources.filter((file) => area.files.test(file)).map(mutationsOf))).flat()
  const sample = all
    .toSorted((a, b) => (a.id < b.id ? -1 : 1))
    .slice(0, size)
    .filter(({ id }) => new RegExp(options.only).test(`${area.title} ${id}`))
  const counts = { killed: 0, survived: 0, 'timed out': 0 }
  for (const [at, mutation] of sample.entries()) {
    const [verdict, by] = await test(area, mutation)
    counts[verdict] += 1
    console.log(`${area.title} ${at + 1}/${sample.length} ${mutation.id} ${verdict}: ${mutation.description}`)
    if (by !== '') console.log(`    ${by}`)
  }
  if (sample.length > 0) summary.push({ area: area.title, mutants: all.length, ...counts })
}
if (summary.length === 0) throw new Error(`--only ${options.only} matches no area and no ID of the sample`)
console.table(summary)
