/**
 * Checks the models of the manifest: `node conformance/tlc/run.ts [--tier check|everyday|nightly] [MODEL …]`.
 *
 * A trailing `*` matches every model whose name has that prefix; `MODEL/WITNESS` prints a trace that reaches the witness state.
 * Without arguments, the tiers `check` and `everyday` are run.
 *
 * With UPDATE=1 in the environment, new counts of states are entered into the manifest; smaller ones only with UPDATE=shrink.
 *
 * Prints one line per model, and the counterexample if only one model is selected. Exits with 1 if any result differs from the
 * manifest's expectation.
 */
import { readFile, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { writeCounterexamplePage } from './counterexample-page.ts'
import { readManifest, SPEC, type Model } from './manifest.ts'
import { findMismatches, tlcOptionsOf } from './model-run.ts'
import { showTlcProgress } from './progress.ts'
import { counterexampleText, wrap } from './steps.ts'
import { runTlc, type TlcRun } from './tlc.ts'
import { withCount } from './update-count.ts'

const TIERS = ['check', 'everyday', 'nightly'] as const

const formatSeconds = (elapsedMs: number): string => `${(elapsedMs / 1000).toFixed(1)} s`

const summarizeRun = (run: TlcRun): string => {
  const verdict =
    run.verdict._tag === 'Violated'
      ? `step ${Math.max(0, run.verdict.trace.length - 1)} breaks ${run.verdict.property}`
      : { Ok: 'no error', Failed: 'TLC has failed', Stopped: 'no error so far' }[run.verdict._tag]
  return `${verdict}; ${run.distinctCount} states, ${formatSeconds(run.elapsedMs)}`
}

/** Prints the result of a run. Returns a one-line summary of its problems, or undefined if there are none. */
const report = (name: string, problems: readonly string[], text: string): string | undefined => {
  const lines = [
    `${problems.length === 0 ? 'ok  ' : 'FAIL'} ${name}: ${text}`,
    ...problems.flatMap((problem) => problem.split('\n')),
  ]
  process.stdout.write(`${lines.flatMap(wrap).join('\n')}\n`)
  return problems.length === 0 ? undefined : `${name}: ${problems.join('; ').split('\n', 1)[0] ?? ''}`
}

/** Returns the problems of a run, after entering its count of states if that is asked for, and is the only one. */
const problemsAfterUpdate = async (model: Model, run: TlcRun): Promise<readonly string[]> => {
  const problems = findMismatches(model, run)
  const update = process.env['UPDATE'] ?? ''
  const distinct = run.distinctCount
  if (problems.length === 0 || findMismatches({ ...model, distinct }, run).length > 0) return problems
  if (update !== '1' && update !== 'shrink') return [...problems, 'UPDATE=1 enters the new count']
  const path = join(SPEC, 'manifest.json')
  const text = withCount(await readFile(path, 'utf8'), model.name, distinct, update === 'shrink')
  if (E.isLeft(text)) return [...problems, text.left]
  await writeFile(path, text.right)
  process.stdout.write(`     ${model.name}: entered ${distinct} states instead of ${model.distinct ?? 0}\n`)
  return []
}

/**
 * Checks one model and prints the result. With `showsSteps` it also prints an expected counterexample, and TLC has one worker, so that it
 * finds the same shortest one each time. Returns the failure, if any.
 */
const checkModel = async (model: Model, showsSteps: boolean): Promise<string | undefined> => {
  const run = await runTlc({
    ...tlcOptionsOf(model),
    ...(showsSteps && model.tier !== 'nightly' && { workerCount: 1 }),
  })
  if (E.isLeft(run)) return report(model.name, [run.left], 'TLC did not run')
  const { verdict } = run.right
  if (showsSteps && model.expect !== 'ok' && verdict._tag === 'Violated')
    process.stdout.write(
      `${wrap(model.about).join('\n')}\n${counterexampleText(basename(model.module, '.tla'), verdict)}\n`,
    )
  const failure = report(model.name, await problemsAfterUpdate(model, run.right), summarizeRun(run.right))
  if (verdict._tag === 'Violated' && (showsSteps || failure !== undefined))
    for (const line of writeCounterexamplePage(model, verdict)) process.stdout.write(`${line}\n`)
  return failure
}

/** Returns a model that checks `witness` as an invariant, so that TLC prints the shortest trace to the witness state. */
const witnessModel = (model: Model, witness: string): Model => ({
  name: `${model.name}/${witness}`,
  module: model.module,
  config: model.config,
  tier: model.tier,
  expect: { violates: witness },
  about: `The shortest trace to ${witness}.`,
  invariants: [witness],
  constants: model.constants ?? {},
})

const matches = (name: string, pattern: string): boolean =>
  pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern

const main = async (args: readonly string[]): Promise<number> => {
  const manifest = await readManifest()
  if (E.isLeft(manifest)) {
    report('manifest.json', [manifest.left], 'does not match the schema')
    return 1
  }
  const tierAt = args.indexOf('--tier')
  const tier = tierAt < 0 ? 'everyday' : (args[tierAt + 1] ?? 'everyday')
  const names = args.filter((_, at) => tierAt < 0 || (at !== tierAt && at !== tierAt + 1))
  const highestTier = TIERS.findIndex((candidate) => candidate === tier)
  const allModels = manifest.right.flatMap((model) => [
    model,
    ...(model.witnesses ?? []).map((witness) => witnessModel(model, witness)),
  ])
  const selectedModels =
    names.length > 0
      ? allModels.filter((model) => names.some((pattern) => matches(model.name, pattern)))
      : manifest.right.filter((model) => TIERS.indexOf(model.tier) <= highestTier)
  const unknownNames = names.filter((pattern) => !allModels.some((model) => matches(model.name, pattern)))
  if (selectedModels.length === 0 || unknownNames.length > 0) {
    report(
      unknownNames.join(' ') || `--tier ${tier}`,
      [`known: ${allModels.map((m) => m.name).join(' ')}`],
      'no such model',
    )
    return 1
  }
  const failures: string[] = []
  for (const model of selectedModels) {
    const failure = await checkModel(model, selectedModels.length === 1)
    if (failure !== undefined) failures.push(failure)
  }
  const passed = selectedModels.length - failures.length
  process.stdout.write(`${passed} of ${selectedModels.length} models as expected\n`)
  const resultsFile = process.env['RESULTS_FILE']
  if (resultsFile !== undefined)
    await writeFile(
      resultsFile,
      JSON.stringify({ passed, failed: failures.length, skipped: 0, failures, skips: [] }),
    )
  return failures.length === 0 ? 0 : 1
}

showTlcProgress()
process.exitCode = await main(process.argv.slice(2))
