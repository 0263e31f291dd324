/** Runs a sequence on a new pair of clusters, and shrinks the steps that lead to a difference. */
import type { Difference } from './compare.ts'
import { generator, OSD_STEPS, OUTAGE, STRETCH_STEPS } from './generate.ts'
import { type Outcome, Pair, type Setting } from './pair.ts'
import type { Model, Step } from './step.ts'

export interface Finding extends Difference {
  readonly steps: readonly Step[]
  /** Of all monitors, if the difference ended the sequence. */
  readonly logs: string | undefined
}

type Listener = (step: Step, outcome: Outcome, model: Model) => void

/** Runs steps until `next` has no more, or the clusters have diverged. */
const run = async (
  setting: Setting,
  next: (index: number, model: Model) => Step | undefined,
  onStep?: Listener,
): Promise<readonly Finding[]> => {
  const pair = new Pair(setting)
  const findings: Finding[] = []
  try {
    await pair.start()
    for (let index = 0, step; (step = next(index, pair.model)) !== undefined; index++) {
      const before = pair.sent.length
      const outcome = await pair.run(step)
      onStep?.(step, outcome, pair.model)
      for (const each of outcome.differences)
        findings.push({
          ...each,
          steps: [...pair.sent.slice(0, before), step],
          logs: outcome.hasDiverged ? pair.logs() : undefined,
        })
      if (outcome.hasDiverged) return findings
    }
    if (setting.isWide === true)
      for (const each of await pair.compareLogs())
        findings.push({ ...each, steps: pair.sent, logs: undefined })
  } finally {
    await pair.stop()
  }
  return findings
}

export const runSteps = (
  setting: Setting,
  steps: readonly Step[],
  onStep?: Listener,
): Promise<readonly Finding[]> => run(setting, (index) => steps[index], onStep)

export const runSeed = (
  setting: Setting,
  seed: number,
  length: number,
  onStep?: Listener,
): Promise<readonly Finding[]> => {
  const outage = OUTAGE.slice(0, seed % (OUTAGE.length + 1)).flat()
  const first = [...OSD_STEPS, ...(setting.isStretched ? [...STRETCH_STEPS, ...outage] : [])]
  const generate = generator(Number.parseInt(setting.ceph.version, 10), seed, setting)
  return run(
    setting,
    (index, model) =>
      index < length && setting.signal?.aborted !== true ? (first[index] ?? generate(model)) : undefined,
    onStep,
  )
}

/** Delta debugging: removes ever smaller chunks of steps while the difference remains. Each attempt needs new clusters. */
export const shrink = async (
  setting: Setting,
  finding: Finding,
  onAttempt: (length: number) => void,
): Promise<Finding> => {
  let best = finding
  for (let size = best.steps.length - 1; size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let at = 0; at < best.steps.length - 1;) {
      const steps = [
        ...best.steps.slice(0, at),
        ...best.steps.slice(Math.min(at + size, best.steps.length - 1)),
      ]
      const again = (await runSteps(setting, steps)).find(({ kind }) => kind === finding.kind)
      if (again === undefined) at += size
      else best = again
      onAttempt(best.steps.length)
    }
  return best
}
