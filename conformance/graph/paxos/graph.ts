/**
 * The state graph of spec/MonPaxos.tla under given bounds, found by the model checker.
 */
import type * as E from 'fp-ts/lib/Either.js'
import { stepPaxos } from '#consensus/paxos/step.ts'
import type { Code } from '../first-difference.ts'
import type { TextGraph } from '../graph.ts'
import { specGraph } from '../spec-graph.ts'
import { paxosSpecText, paxosWorldText } from './text.ts'
import {
  type Election,
  initialPaxosWorld,
  type PaxosBounds,
  paxosSuccessors,
  type PaxosWorld,
} from './world.ts'

/** Model bounds, and the name of their schedule (the possible election results) in spec/MCMonPaxos.tla. */
export interface PaxosModel extends PaxosBounds {
  readonly schedule: string
}

const electionResult = (leader: number, ...quorum: number[]): Election => ({ leader, quorum })

const TWO_MEMBER_ELECTIONS: readonly Election[] = [
  electionResult(0, 0, 1),
  electionResult(1, 0, 1),
  electionResult(0, 0, 2),
  electionResult(2, 0, 2),
  electionResult(1, 1, 2),
  electionResult(2, 1, 2),
]
const FULL_QUORUM_ELECTIONS: readonly Election[] = [
  electionResult(0, 0, 1, 2),
  electionResult(1, 0, 1, 2),
  electionResult(2, 0, 1, 2),
]

/** The schedules of MCElections that are compared with the code. */
export const SCHEDULES = {
  one: [[electionResult(0, 0, 1, 2)]],
  single: [[electionResult(0, 0)], [electionResult(0, 0)]],
  two: [[electionResult(0, 0, 1, 2)], [...TWO_MEMBER_ELECTIONS, ...FULL_QUORUM_ELECTIONS]],
  pairs: [TWO_MEMBER_ELECTIONS.slice(0, 2), TWO_MEMBER_ELECTIONS],
  rivals: [
    [electionResult(0, 0, 1)],
    [electionResult(2, 1, 2)],
    [electionResult(1, 0, 1), electionResult(1, 0, 1, 2)],
  ],
  overtaken: [[electionResult(0, 0, 1)], [electionResult(0, 0, 1, 2), electionResult(0, 0, 2)]],
  interrupted: [[electionResult(0, 0, 1)], [electionResult(1, 0, 1)], [electionResult(0, 0, 1)]],
  laggard: [[electionResult(0, 0, 1)], [electionResult(0, 0, 2), electionResult(2, 1, 2)]],
} satisfies Record<string, readonly (readonly Election[])[]>

/** Returns the bounds for a named schedule; by default one proposal, and 0 or FALSE for the other bounds. */
export const paxosModel = (
  schedule: keyof typeof SCHEDULES,
  size: number,
  overrides: Partial<PaxosBounds>,
): PaxosModel => ({
  schedule,
  size,
  elections: SCHEDULES[schedule],
  maxProposals: 1,
  maxCrashes: 0,
  maxLosses: 0,
  maxRenewals: 0,
  trims: false,
  timeouts: false,
  ...overrides,
})

/** The models from which the statechart is generated. */
export const PAXOS_MODELS = {
  one: paxosModel('one', 3, { maxProposals: 2, maxRenewals: 1, timeouts: true }),
  single: paxosModel('single', 1, { maxProposals: 2, maxCrashes: 1 }),
  overtaken: paxosModel('overtaken', 3, { maxProposals: 2, maxLosses: 1 }),
  interrupted: paxosModel('interrupted', 3, { maxProposals: 1, timeouts: true }),
}

const tlaBoolean = (value: boolean): string => (value ? 'TRUE' : 'FALSE')

/** The bounds as constants of the spec, in TLA+. */
export const paxosConstants = (model: PaxosModel): Readonly<Record<string, string>> => ({
  Size: String(model.size),
  Schedule: JSON.stringify(model.schedule),
  MaxProposals: String(model.maxProposals),
  MaxCrashes: String(model.maxCrashes),
  MaxLosses: String(model.maxLosses),
  MaxRenewals: String(model.maxRenewals),
  Trims: tlaBoolean(model.trims),
  Timeouts: tlaBoolean(model.timeouts),
})

/**
 * Returns TLC's state graph of this model. `directory` is the directory of the TLA+ modules, by default spec/.
 *
 * Errors: a message when the model checker cannot be run or finds an error.
 */
export const paxosGraph = async (
  model: PaxosModel,
  directory?: string,
): Promise<E.Either<string, TextGraph>> =>
  specGraph(
    {
      module: 'MCMonPaxos',
      constants: paxosConstants(model),
      textOf: paxosSpecText,
      textFiles: ['paxos/text.ts', 'paxos/value.ts'],
      isSmall: true,
    },
    directory,
  )

export const paxosCode = (model: PaxosModel): Code<PaxosWorld> => ({
  initial: initialPaxosWorld(model.size),
  textOf: paxosWorldText,
  successors: (world) => paxosSuccessors(world, model, stepPaxos),
})
