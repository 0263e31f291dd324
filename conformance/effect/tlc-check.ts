/** Lets TLC judge what real monitors did, with spec/TraceMonEffects.tla. */
import { copyFile, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { EFFECTS_SUFFIX } from '../../src/trace/effect.ts'
import type { TraceLine } from '../../src/trace/line.ts'
import { SPEC } from '../tlc/manifest.ts'
import { runTlc } from '../tlc/tlc.ts'
import { tlaSet, tlaString } from '../trace/tla.ts'
import { jsonModule } from './json-module.ts'
import { type EffectLine, type Effects, missingEvidence } from './read.ts'

const MODULE = 'TraceMonEffects'

export interface EffectsResult {
  readonly verdict: 'conforms' | 'violates' | 'notChecked'
  /** What was compared, or the step and the reason, or what is missing. */
  readonly text: string
  readonly stateCount?: number
}

const countsText = (effects: Effects): string => {
  const all = [...effects.values()].flat()
  const count = (action: string, holds = (_: EffectLine): boolean => true): number =>
    all.filter((line) => line.action === action && holds(line)).length
  const [writes, reads] = [true, false].map((kind) => count('Reply', ({ isWrite }) => isWrite === kind))
  return `${count('Sync')} syncs, ${count('Send')} messages, ${count('Commit')} commits, ${writes} writes, ${reads} reads`
}

const runSpec = async (effects: Effects): ReturnType<typeof runTlc> => {
  const directory = await mkdtemp(join(tmpdir(), 'monclave-effects-'))
  try {
    const files = new Map([...effects].map(([name, lines]) => [`./${name}${EFFECTS_SUFFIX}`, lines]))
    await writeFile(join(directory, 'Json.tla'), jsonModule(files))
    await copyFile(join(SPEC, `${MODULE}.tla`), join(directory, `${MODULE}.tla`))
    return await runTlc({
      module: join(directory, `${MODULE}.tla`),
      config: join(SPEC, `${MODULE}.cfg`),
      library: SPEC,
      constants: { Directory: tlaString('.'), Names: tlaSet([...effects.keys()].map(tlaString)) },
      workerCount: 1,
      isSmall: true,
      countsActions: false,
    })
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

/** `handlerLines` are the traces of the handlers in the same run, which show how many commits the effects must have. */
export const checkEffects = async (
  effects: Effects,
  handlerLines: readonly TraceLine[] = [],
): Promise<EffectsResult> => {
  const newest = handlerLines.reduce(
    (max, { after }) => Math.max(max, Number(after['lastCommitted'] ?? 0)),
    0,
  )
  const missing = missingEvidence(effects, newest)
  if (missing !== undefined) return { verdict: 'notChecked', text: missing }
  const run = await runSpec(effects)
  if (E.isLeft(run)) return { verdict: 'notChecked', text: run.left }
  const { verdict, printed, distinctCount: stateCount } = run.right
  if (verdict._tag === 'Violated') {
    const field = (name: string): string =>
      new RegExp(`\\b${name} = "(.*)"`).exec(verdict.trace.at(-1)?.state ?? '')?.[1] ?? ''
    const reason =
      verdict.property === 'OneValue'
        ? 'its log has another value than the committed one (OneValue)'
        : field('problem')
    return { verdict: 'violates', text: `${field('step')}: ${reason}`, stateCount }
  }
  if (verdict._tag === 'Ok' && printed.has('all lines taken'))
    return { verdict: 'conforms', text: countsText(effects), stateCount }
  const why = verdict._tag === 'Failed' ? verdict.message : `it stopped after ${stateCount} states`
  return { verdict: 'notChecked', text: `TLC has not taken every line: ${why}` }
}
