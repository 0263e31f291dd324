/** Runs one cell with our monitors and with the control, and compares them. */
import { aftermathOf, conditionOf } from './aftermath.ts'
import { type Cell, titleOf } from './cell.ts'
import { freshCluster, type Program } from './cluster.ts'
import { printDeaths } from './deaths.ts'
import { isKnownPrice, MANAGER_SECONDS } from './price.ts'
import { endure, rolesOf, type Trial } from './trial.ts'
import { type Experience, printExperience } from './waits.ts'

/** By how much our clients may be worse off than the control's: in points of the blocked share, and in seconds of the longest wait. */
export const MARGIN = { blocked: 10, longest: 2 }

export interface Outcome {
  readonly cell: Cell
  readonly ours: Trial
  readonly control: Trial
  /** What does not hold after the fault has healed. */
  readonly aftermath: readonly string[]
}

export interface Settings {
  readonly seed?: number
  /** Gets each line of the monitors' logs. */
  readonly log?: (line: string) => void
}

const begin = async (cell: Cell, program: Program, { seed = 1, log }: Settings) => {
  const cluster = await freshCluster(cell.layout, program, seed)
  if (log !== undefined) cluster.onLine = (line) => log(`${program} ${line}`)
  return { cluster, roles: rolesOf(cluster, cell) }
}

export const experienceOf = async (cell: Cell, program: Program, settings: Settings = {}): Promise<Trial> => {
  const { cluster, roles } = await begin(cell, program, settings)
  return endure(cluster, cell, program, roles)
}

const runCell = async (cell: Cell, settings: Settings = {}): Promise<Outcome> => {
  const { cluster, roles } = await begin(cell, 'ours', settings)
  const fresh = await conditionOf(cluster)
  const ours = await endure(cluster, cell, 'ours', roles)
  const aftermath = await aftermathOf(cluster, cell, roles, fresh)
  return { cell, ours, control: await experienceOf(cell, 'control', settings), aftermath }
}

/** The first failover counts only for the longest wait, because Ceph's 15 s would hide a lasting disadvantage in the blocked share. */
export const isWorse = ({ ours, control }: Record<Program, Experience>): boolean =>
  ours.lasting.blocked > control.lasting.blocked + MARGIN.blocked ||
  ours.lasting.longest > control.lasting.longest + MARGIN.longest ||
  ours.whole.longest > control.whole.longest + MARGIN.longest

/** Ours may make twice the epochs of the control, and this many more in a burst. */
const BURST_EPOCHS = 10

/**
 * The death of an OSD is one sample, which may meet the fault at its worst moment. So it may also take as long as two of our client's writes, which are
 * compared themselves: the proposal in flight, and the next.
 */
const deathProblems = ({ ours, control: { deaths: control } }: Outcome): readonly string[] => {
  const { osd, manager = 0, epochs } = ours.deaths
  const twoWrites = 2 * ours.whole.longest
  return [
    ...(osd > Math.max(control.osd, twoWrites) + MARGIN.longest ? ['the OSD is marked down later'] : []),
    ...(manager > Math.max(control.manager ?? 0, MANAGER_SECONDS + ours.withoutQuorum) + MARGIN.longest
      ? ['the manager is replaced later']
      : []),
    ...(epochs > 2 * control.epochs + BURST_EPOCHS ? ['more epochs'] : []),
  ].map((problem) => `${problem} than under the control`)
}

const isSuspect = (outcome: Outcome): boolean => isWorse(outcome) || deathProblems(outcome).length > 0

/** Some faults are random, and a wait may be just over a second. So a cell counts as worse only if it is so with two of three seeds. */
export const outcomeOf = async (cell: Cell, settings: Settings = {}): Promise<Outcome> => {
  const first = await runCell(cell, settings)
  if (!isSuspect(first) || first.aftermath.length > 0) return first
  const again = (turn: number): Promise<Outcome> =>
    runCell(cell, { ...settings, seed: (settings.seed ?? 1) + turn })
  const second = await again(1)
  return isSuspect(second) || second.aftermath.length > 0 ? second : again(2)
}

/** What fails the sweep. */
export const problemsOf = (outcome: Outcome): readonly string[] =>
  [
    ...(isWorse(outcome) && !isKnownPrice(outcome.cell, outcome.ours) ? ['worse than the control'] : []),
    ...deathProblems(outcome),
    ...outcome.aftermath,
  ].map((problem) => `${printOutcome(outcome)}: ${problem}`)

const printTrial = (trial: Trial): string => `${printExperience(trial)}, ${printDeaths(trial.deaths)}`

export const printOutcome = ({ cell, ours, control }: Outcome): string =>
  `${titleOf(cell)}: ${printTrial(ours)}; the control ${printTrial(control)}`
