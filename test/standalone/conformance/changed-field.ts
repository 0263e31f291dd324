/** Changes one field of a stored trace, and says what a refusal of the copy lacks. */
import assert from 'node:assert/strict'
import { cpSync, mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { EXIT } from '#conformance/cli/check-result.ts'
import { checkTraces } from '#conformance/cli/check-traces.ts'
import { TraceReader } from '#conformance/cli/trace-reader.ts'
import { corruptionsOf } from '#conformance/trace/effect/sweep.ts'
import type { Entry } from '#conformance/trace/entry.ts'
import { judgeCopies } from '#conformance/trace/judge.ts'
import { refusalByTlc } from '#conformance/trace/refusal.ts'
import { fieldsOf } from '#conformance/trace/tla.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'
import { Random } from '#tools/harness/random.ts'

export const RUNS = ['follower', 'leader-and-peon-killed'] as const

/**
 * Fields that say which line this is; times; and inputs that no other line repeats, so that only a consequence can be refused.
 */
export const EXEMPT = /^(node|n|machine|action|op|clock|(time|wall|store)\..*|monmap\.ranks\.length)$/

export interface Change {
  readonly run: string
  readonly file: string
  /** The index of the line. */
  readonly at: number
  readonly field: string
  readonly line: unknown
  readonly changed: unknown
}

/** Undefined if the copy is not refused: test/java/conformance/trace/sweep.test.ts lists the fields that no check reads. */
type Problems = readonly string[] | undefined

const linesOf = (run: string, file: string): readonly string[] =>
  readFileSync(join('traces', run, file), 'utf8').split('\n')

/** `files` selects steps, effects, or both. */
export const randomChange = (seed: number, run: string, files: RegExp): Change => {
  const random = new Random(seed)
  const file = random.pick(readdirSync(join('traces', run)).filter((name) => files.test(name)))
  const lines = linesOf(run, file)
  const at = random.below(lines.length - 1)
  const line: unknown = JSON.parse(lines[at] ?? '')
  const [field, changed] = random.pick([...corruptionsOf(line, [])].filter(([name]) => !EXEMPT.test(name)))
  return { run, file, at, field, line, changed }
}

const copyWith = ({ run, file, at, changed }: Change): ReturnType<typeof mkdtempDisposableSync> => {
  const copy = mkdtempDisposableSync(join(tmpdir(), 'changed-field-'))
  cpSync(join('traces', run), copy.path, { recursive: true })
  writeFileSync(join(copy.path, file), linesOf(run, file).with(at, JSON.stringify(changed)).join('\n'))
  return copy
}

/** The innermost name of the field that differs, and its two values. */
const differenceOf = (old: unknown, changed: unknown, name = ''): readonly unknown[] => {
  if (typeof old !== 'object') return [name, old, changed]
  const [before, after] = [fieldsOf(old), fieldsOf(changed)]
  const key =
    Object.keys(before).find((one) => JSON.stringify(before[one]) !== JSON.stringify(after[one])) ?? ''
  return key in after ? differenceOf(before[key], after[key], /^\d+$/.test(key) ? name : key) : [name]
}

/** The keys of a store are named like `accepted_pn`, and the same fields of a state like `acceptedPn`. */
const plain = (text: string): string => text.toLowerCase().replaceAll('_', '')

const problemsOf = (
  { run, file, at, field, line, changed }: Change,
  refusal: readonly string[],
): Problems => {
  // The versions that a store sync has copied are inputs too.
  if (String(fieldsOf(line)['action']).startsWith('Store') && field.startsWith('after.')) return undefined
  // A changed count of steps moves the effect, and so a step is refused that comes without it.
  if (field === 'steps') return undefined
  const place = `${file}:${at + 1}`
  const text = refusal.filter((one) => new RegExp(`${place}\\b`).test(one)).join('\n')
  const action = String(fieldsOf(line)['action'])
  // TLC compares an effect, and the result of an election, as a whole.
  const hasFields = 'machine' in fieldsOf(line) && !(action.endsWith('Init') && field.startsWith('args.'))
  const missing = [place, ...(hasFields ? differenceOf(line, changed) : [])].filter(
    (part) => !plain(text).includes(plain(String(part))),
  )
  return missing.length === 0
    ? []
    : [`${run}/${place}, ${action} ${field}: [${missing.join(', ')}] is not in: ${refusal.join(' / ')}`]
}

export const problemsWithoutTlc = async (change: Change): Promise<Problems> => {
  using copy = copyWith(change)
  const said: string[] = []
  const options = { tlc: false, out: join(copy.path, 'page.html') }
  const code = getOrThrow(await checkTraces(copy.path, (text) => said.push(...text.split('\n')), options))
  return code === EXIT.violates
    ? problemsOf(
        change,
        said.filter((text) => text.includes('.ndjson')),
      )
    : undefined
}

export const readRun = async (directory: string) => {
  const streams = new Map<string, readonly Entry[]>()
  const origins = new Map<Entry, string | undefined>()
  for (const name of readdirSync(directory).flatMap((file) => /^(.*)\.trace\./.exec(file)?.[1] ?? [])) {
    const reader = new TraceReader(name, [join(directory, `${name}.trace.ndjson`)])
    streams.set(name, await Array.fromAsync(reader.entries()))
    for (const entry of streams.get(name) ?? []) origins.set(entry, reader.origins.get(entry))
  }
  return { streams, origins }
}

/** One run of TLC judges all copies. */
export const problemsWithTlc = async (
  run: string,
  changes: readonly Change[],
): Promise<readonly Problems[]> => {
  const copies = await Array.fromAsync(changes, async (change) => {
    using copy = copyWith(change)
    return { change, ...(await readRun(copy.path)) }
  })
  const original = await readRun(join('traces', run))
  const [first, ...judgements] = await judgeCopies([original, ...copies].map(({ streams }) => streams))
  assert.equal(first?.verdict, 'conforms', first?.text)
  return copies.map(({ change, streams, origins }, at) => {
    const { line, text = '' } = judgements[at] ?? {}
    if (line === undefined) return undefined
    const { reason } = refusalByTlc(line, text, [...streams.values()], (entry) => origins.get(entry))
    return problemsOf(change, reason.split('\n'))
  })
}

export const assertAllNamed = (results: readonly Problems[]): void => {
  assert.deepEqual(
    results.flatMap((problems) => problems ?? []),
    [],
  )
  assert.ok(results.filter((problems) => problems !== undefined).length > results.length / 2)
}
