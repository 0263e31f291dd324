/**
 * The state graph of spec/MonPaxos.tla under given bounds, found by the model checker.
 */
import type * as E from 'fp-ts/lib/Either.js'
import type { TextGraph } from '../graph/graph.ts'
import { paxosSpecText } from './text.ts'
import type { Election, PaxosBounds } from './world.ts'
import { specGraph } from '../graph/spec-graph.ts'

/** Bounds with the name of their schedule in spec/MCMonPaxos.tla. */
export interface PaxosModel extends PaxosBounds {
  readonly schedule: string
}

const elected = (leader: number, ...quorum: number[]): Election => ({ leader, quorum })

const PAIRS: readonly Election[] = [
  elected(0, 0, 1),
  elected(1, 0, 1),
  elected(0, 0, 2),
  elected(2, 0, 2),
  elected(1, 1, 2),
  elected(2, 1, 2),
]
const ALL: readonly Election[] = [elected(0, 0, 1, 2), elected(1, 0, 1, 2), elected(2, 0, 1, 2)]

/** The schedules of MCElections that are compared with the code. */
export const SCHEDULES = {
  one: [[elected(0, 0, 1, 2)]],
  single: [[elected(0, 0)], [elected(0, 0)]],
  two: [[elected(0, 0, 1, 2)], [...PAIRS, ...ALL]],
  pairs: [PAIRS.slice(0, 2), PAIRS],
  rivals: [[elected(0, 0, 1)], [elected(2, 1, 2)], [elected(1, 0, 1), elected(1, 0, 1, 2)]],
  overtaken: [[elected(0, 0, 1)], [elected(0, 0, 1, 2), elected(0, 0, 2)]],
  interrupted: [[elected(0, 0, 1)], [elected(1, 0, 1)], [elected(0, 0, 1)]],
  laggard: [[elected(0, 0, 1)], [elected(0, 0, 2), elected(2, 1, 2)]],
} satisfies Record<string, readonly (readonly Election[])[]>

/** Bounds of a named schedule; by default one proposal, and 0 or FALSE for the other bounds. */
export const paxosModel = (
  schedule: keyof typeof SCHEDULES,
  size: number,
  more: Partial<PaxosBounds>,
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
  ...more,
})

/** The models from which the statechart is generated. */
export const PAXOS_MODELS = {
  one: paxosModel('one', 3, { maxProposals: 2, maxRenewals: 1, timeouts: true }),
  single: paxosModel('single', 1, { maxProposals: 2, maxCrashes: 1 }),
  overtaken: paxosModel('overtaken', 3, { maxProposals: 2, maxLosses: 1 }),
  interrupted: paxosModel('interrupted', 3, { maxProposals: 1, timeouts: true }),
}

const truth = (value: boolean): string => (value ? 'TRUE' : 'FALSE')

/** The bounds as constants of the spec, in TLA+. */
export const paxosConstants = (model: PaxosModel): Readonly<Record<string, string>> => ({
  Size: String(model.size),
  Schedule: JSON.stringify(model.schedule),
  MaxProposals: String(model.maxProposals),
  MaxCrashes: String(model.maxCrashes),
  MaxLosses: String(model.maxLosses),
  MaxRenewals: String(model.maxRenewals),
  Trims: truth(model.trims),
  Timeouts: truth(model.timeouts),
})

/**
 * TLC's state graph of this model. `folder` is the directory of the TLA+ modules, by default spec/.
 *
 * Errors: a message when the model checker cannot be run or finds an error.
 */
export const paxosGraph = async (model: PaxosModel, folder?: string): Promise<E.Either<string, TextGraph>> =>
  specGraph(
    {
      module: 'MCMonPaxos',
      constants: paxosConstants(model),
      textOf: paxosSpecText,
      textFiles: ['paxos/text.ts', 'paxos/value.ts'],
      isSmall: true,
    },
    folder,
  )
