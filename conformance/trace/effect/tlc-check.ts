/** Lets TLC judge the steps and effects of a whole run that is in memory. */
import type { TraceLine } from '#consensus/trace/line.ts'
import type { Entry } from '../entry.ts'
import { judge, type Judgement, judgementText } from '../judge.ts'
import { interleave } from './interleave.ts'
import type { Effects } from './read.ts'

export type Run = ReadonlyMap<string, readonly Entry[]>

/** `steps` are those of all monitors, each monitor's in their order. */
export const runOf = (names: Iterable<string>, steps: readonly TraceLine[], effects?: Effects): Run =>
  new Map(
    [...names].map((name) => [
      name,
      interleave(
        steps.filter(({ node }) => node === name),
        effects?.get(name) ?? [],
      ),
    ]),
  )

/** For a run that is traced from its first start: nothing may be assumed. Adds the line to the text of a violation. */
export const requireComplete = (judgement: Judgement, effects: Effects = new Map()): Judgement => {
  const { verdict, counts } = judgement
  if (verdict !== 'conforms') return { ...judgement, text: judgementText(judgement) }
  const [without] = [...effects].find(([, lines]) => lines.length === 0) ?? []
  if (without !== undefined)
    return { ...judgement, verdict: 'notChecked', text: `mon.${without} has no effects` }
  return counts.assumed > 0
    ? {
        ...judgement,
        verdict: 'notChecked',
        text: `the causes of ${counts.assumed} messages and replies are in no trace`,
      }
    : judgement
}

export const checkEffects = async (effects: Effects, steps: readonly TraceLine[]): Promise<Judgement> =>
  requireComplete(await judge(runOf(effects.keys(), steps, effects)), effects)
