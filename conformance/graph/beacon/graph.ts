/** The state graphs of spec/MonBeacon.tla that are compared with the code. */
import type * as E from 'fp-ts/lib/Either.js'
import type { TextGraph } from '../graph.ts'
import { variablesOf, variablesText } from '../plain.ts'
import { specGraph } from '../spec-graph.ts'
import { specTextOf, variablesWhere } from '../spec-text.ts'
import type { BeaconModel } from './world.ts'

export const BEACON_MODELS: readonly BeaconModel[] = (['mds', 'mgr', 'gateway', 'osd'] as const).map(
  (kind) => ({
    kind,
    downGrace: 4,
  }),
)

const HIDDEN = {
  ceph: "Ceph's rule, which only the properties read",
  past: 'the history, which only the properties read',
}

export const beaconSpecText = specTextOf(HIDDEN, (state) =>
  variablesText(variablesOf(variablesWhere(state, (name) => !(name in HIDDEN)))),
)

/** Errors: a message when the model checker cannot be run or finds an error. */
export const beaconGraph = ({ kind, downGrace }: BeaconModel): Promise<E.Either<string, TextGraph>> =>
  specGraph({
    module: 'MCMonBeacon',
    constants: { Kind: `"${kind}"`, DownGrace: String(downGrace), HasHistory: 'FALSE' },
    textOf: beaconSpecText,
    textFiles: ['beacon/graph.ts', 'plain.ts'],
    isSmall: true,
  })
