/**
 * The state graph of spec/MonElection.tla under given bounds, found by the model checker.
 */
import type * as E from 'fp-ts/lib/Either.js'
import type { Code } from '../first-difference.ts'
import type { TextGraph } from '../graph.ts'
import { specGraph } from '../spec-graph.ts'
import { specText, worldText } from './text.ts'
import { type ElectionWorld, initialWorld, successors, type WorldBounds } from './world.ts'

/** Three elections, with fewer messages in flight. */
const LONG: WorldBounds = { size: 3, maxEpoch: 6, maxQueue: 1, maxWrites: 1, maxFaults: 1 }
const ALONE: WorldBounds = { size: 1, maxEpoch: 6, maxQueue: 1, maxWrites: 1, maxFaults: 2 }
const TINY: WorldBounds = { ...LONG, maxEpoch: 4, maxQueue: 2, maxFaults: 0 }
/** Two of the three monitors are disallowed as leaders. */
const DISALLOWED: WorldBounds = { ...TINY, strategy: 'disallow', disallowed: [0, 1] }
/** Each time a monitor reads its connectivity scores, either rank 0 or rank 1 may have the best score. */
const DISPUTED: WorldBounds = { ...TINY, maxQueue: 1, strategy: 'connectivity', connectedSets: [[0], [1]] }
/** Like DISPUTED, but with two monitors, one of which may score itself higher than the monitor that it voted for. */
const PAIR: WorldBounds = { ...DISPUTED, size: 2, maxEpoch: 6, maxQueue: 2, maxFaults: 1 }

/** The models from which the statechart is generated. */
export const ELECTION_MODELS = { LONG, ALONE, TINY, DISALLOWED, DISPUTED, PAIR }

const setText = (items: readonly string[]): string => `{${items.join(', ')}}`

/** The bounds as constants of the spec, in TLA+. */
export const constantsOf = (bounds: WorldBounds): Readonly<Record<string, string>> => ({
  Size: String(bounds.size),
  MaxEpoch: String(bounds.maxEpoch),
  MaxQueue: String(bounds.maxQueue),
  MaxWrites: String(bounds.maxWrites),
  MaxFaults: String(bounds.maxFaults),
  Strategy: `"${bounds.strategy ?? 'classic'}"`,
  Disallowed: setText((bounds.disallowed ?? []).map(String)),
  ConnectedSets: setText((bounds.connectedSets ?? []).map((connected) => setText(connected.map(String)))),
})

/** Whether the graph is small. Three monitors with one fault already have tens of thousands of states. */
const isSmall = ({ size, maxFaults }: WorldBounds): boolean => size < 3 || maxFaults === 0

/**
 * Returns TLC's state graph under these bounds. `directory` is the directory of the TLA+ modules, by default spec/.
 *
 * Errors: a message when the model checker cannot be run or finds an error.
 */
export const electionGraph = async (
  bounds: WorldBounds,
  directory?: string,
): Promise<E.Either<string, TextGraph>> =>
  specGraph(
    {
      module: 'MCMonElection',
      constants: constantsOf(bounds),
      textOf: specText,
      textFiles: ['election/text.ts'],
      isSmall: isSmall(bounds),
    },
    directory,
  )

export const electionCode = (bounds: WorldBounds): Code<ElectionWorld> => ({
  initial: initialWorld(bounds.size),
  textOf: worldText,
  successors: (world) => successors(world, bounds),
})
