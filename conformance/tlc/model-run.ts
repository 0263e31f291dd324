/** Builds the TLC options for a model in the manifest, and compares TLC's result with the manifest's expectations. */
import { basename, join } from 'node:path'
import { type Model, SPEC } from './manifest.ts'
import { counterexampleText } from './steps.ts'
import type { TlcOptions, TlcRun } from './tlc.ts'

/** Compares a run with the manifest's expectations. Returns a message for each mismatch. */
export const findMismatches = (model: Model, run: TlcRun): readonly string[] => {
  const { verdict } = run
  const problems: string[] = []
  if (verdict._tag === 'Failed') problems.push(`TLC failed: ${verdict.message}`)
  else if (verdict._tag === 'Stopped') {
    if (model.expect !== 'ok')
      problems.push(`found no violation of ${model.expect.violates} before it was stopped`)
    return problems
  } else if (model.expect === 'ok') {
    if (verdict._tag === 'Violated')
      return [
        `${verdict.property} is violated:\n${counterexampleText(basename(model.module, '.tla'), verdict)}`,
      ]
  } else if (verdict._tag === 'Ok')
    problems.push(`expected a violation of ${model.expect.violates}, found none`)
  else if (verdict.property !== model.expect.violates)
    problems.push(`expected a violation of ${model.expect.violates}, found one of ${verdict.property}`)
  if (model.distinct !== undefined && run.distinctCount !== model.distinct)
    problems.push(`${run.distinctCount} distinct states, expected ${model.distinct}`)
  for (const action of model.actions ?? [])
    if ((run.firedCount.get(action) ?? 0) === 0) problems.push(`action ${action} never fires`)
  for (const witness of model.witnesses ?? [])
    if (!run.printed.has(witness)) problems.push(`${witness} is never reached`)
  return problems
}

export const tlcOptionsOf = (model: Model): TlcOptions => ({
  module: join(SPEC, model.module),
  config: join(SPEC, model.config),
  isSmall: model.tier === 'check',
  constants: model.constants ?? {},
  ...(model.actions === undefined ? { countsActions: false } : {}),
  ...(model.invariants === undefined ? {} : { invariants: model.invariants }),
  ...(model.properties === undefined ? {} : { properties: model.properties, workerCount: 1 }),
  ...(model.stopAfterMinutes === undefined ? {} : { stopAfterMs: model.stopAfterMinutes * 60_000 }),
  ...(model.specification === undefined ? {} : { specification: model.specification }),
})
