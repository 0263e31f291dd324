/** The state graphs of spec/MonOsd.tla that are compared with the code: one for each kind of request. */
import type * as E from 'fp-ts/lib/Either.js'
import type { TextGraph } from '../graph.ts'
import { specStateText, tlaConstants } from '../plain.ts'
import { specGraph } from '../spec-graph.ts'

export interface OsdModel {
  readonly Asks: readonly string[]
  readonly Faults: readonly string[]
  readonly MaxFaults: number
}

export const OSD_MODELS = {
  boot: { Asks: ['Alive'], Faults: ['Failure', 'Restart', 'SetNoup', 'Election'], MaxFaults: 2 },
  fullness: { Asks: [], Faults: ['Fill', 'Failure', 'Restart', 'Election'], MaxFaults: 2 },
  pgTemp: { Asks: ['PgTemp'], Faults: ['SetPgTemp', 'Spend', 'Election'], MaxFaults: 2 },
  merge: { Asks: ['Ready'], Faults: ['Withdraw', 'Cancel', 'Spend', 'Election'], MaxFaults: 2 },
} satisfies Record<string, OsdModel>

/** Errors: a message when the model checker cannot be run or finds an error. */
export const osdGraph = (model: OsdModel): Promise<E.Either<string, TextGraph>> =>
  specGraph({
    module: 'MCMonOsd',
    constants: tlaConstants({ ...model }),
    textOf: specStateText,
    textFiles: ['plain.ts'],
    isSmall: true,
    invariant: 'NeverStuck',
  })
