/** The models in which the code of leases and reads is compared with spec/MonLease.tla and spec/MonRead.tla. Steps that change nothing are left out. */
import * as E from 'fp-ts/lib/Either.js'
import type { Code } from '../first-difference.ts'
import type { TextGraph } from '../graph.ts'
import { specGraph } from '../spec-graph.ts'
import { initialReadWorld, readMoves, readSpecText, readText, type ReadWorld } from './read-world.ts'
import { leaseSpecText, leaseText } from './text.ts'
import {
  initialLeaseWorld,
  type LeaseBounds,
  leaseSuccessors,
  type LeaseWorld,
  specStateOf,
} from './world.ts'

export interface LeaseModel {
  readonly bounds: LeaseBounds
  readonly constants: Readonly<Record<string, string>>
  readonly counts: readonly [states: number, edges: number]
}

export interface ReadModel extends LeaseModel {
  readonly reader: number
}

/** With no version, the search ends before the last election. */
export const LOST: LeaseBounds = {
  size: 3,
  old: [],
  elections: [[[0, [0, 1, 2]]], [[1, [1, 2]]]],
  lengths: [1],
  drift: 1,
  rates: [[1, 1, 1]],
  maxVersion: 0,
  maxRestarts: 0,
}
export const OF_LOST = { Schedule: '"lost"', MaxVersion: '0' }

export const LEASE_MODELS = {
  'the others continue without the first leader, and commit': {
    bounds: { ...LOST, maxVersion: 1 },
    constants: { ...OF_LOST, MaxVersion: '1' },
    counts: [21_355, 105_159],
  },
  'a quorum commits two versions': {
    bounds: { ...LOST, elections: LOST.elections.slice(0, 1), maxVersion: 2 },
    constants: { ...OF_LOST, MaxEpoch: '1', MaxVersion: '2' },
    counts: [10_849, 55_227],
  },
  'one clock is twice as fast as the others': {
    bounds: { ...LOST, lengths: [2], drift: 2, rates: [[1, 1, 2]] },
    constants: { ...OF_LOST, Lengths: '{2}', Drift: '2', Clocks: '"apart"' },
    counts: [4464, 16_890],
  },
  'a quorum has three of five monitors': {
    bounds: { ...LOST, size: 5, elections: [[[0, [0, 1, 2]]], []], rates: [[1, 1, 1, 1, 1]] },
    constants: { ...OF_LOST, Monitors: '{a, b, c, d, e}', Schedule: '"one shared"' },
    counts: [347, 1042],
  },
} satisfies Readonly<Record<string, LeaseModel>>

/** For spec/MonRead.tla. */
export const READ_MODELS = {
  'at a leader that is left behind': {
    reader: 0,
    bounds: { ...LOST, maxVersion: 1 },
    constants: { Schedule: '"lost"' },
    counts: [3886, 9339],
  },
  'at a peon that goes on': {
    reader: 2,
    bounds: { ...LOST, maxVersion: 1 },
    constants: { Schedule: '"lost"', Readers: '{c}' },
    counts: [1476, 3294],
  },
  'at one of five monitors': {
    reader: 1,
    bounds: {
      ...LOST,
      size: 5,
      elections: [
        [[0, [0, 1, 2]]],
        [
          [2, [2, 3, 4]],
          [3, [2, 3, 4]],
        ],
      ],
    },
    constants: { Monitors: '{a, b, c, d, e}', Schedule: '"one shared"', Readers: '{b}', MaxVersion: '0' },
    counts: [746, 1936],
  },
} satisfies Readonly<Record<string, ReadModel>>

const withoutLoops = (graph: TextGraph): TextGraph =>
  new Map(
    [...graph].map(([text, edges]) => [
      text,
      new Set([...edges].filter((edge) => !edge.endsWith(`\t${text}`))),
    ]),
  )

const graphWithoutLoops = async (
  model: Omit<Parameters<typeof specGraph>[0], 'isSmall'>,
): Promise<E.Either<string, TextGraph>> => E.map(withoutLoops)(await specGraph({ ...model, isSmall: true }))

const codeWithoutLoops = <World extends object>(code: Code<World>): Code<World> => {
  const texts = new WeakMap<World, string>()
  const textOf = (world: World): string => {
    const text = texts.get(world) ?? code.textOf(world)
    texts.set(world, text)
    return text
  }
  return {
    initial: code.initial,
    textOf,
    successors: (world) => code.successors(world).filter(([, next]) => textOf(next) !== textOf(world)),
  }
}

export const leaseGraph = ({ constants }: LeaseModel): Promise<E.Either<string, TextGraph>> =>
  graphWithoutLoops({ module: 'MCMonLease', constants, textOf: leaseSpecText, textFiles: ['lease/text.ts'] })

export const leaseCode = ({ bounds }: LeaseModel): Code<LeaseWorld> =>
  codeWithoutLoops({
    initial: initialLeaseWorld(bounds),
    textOf: (world) => leaseText(specStateOf(world)),
    successors: (world) => leaseSuccessors(world, bounds),
  })

export const readGraph = ({ constants }: ReadModel): Promise<E.Either<string, TextGraph>> =>
  graphWithoutLoops({
    module: 'MCMonRead',
    constants,
    textOf: readSpecText,
    textFiles: ['lease/text.ts', 'lease/read-world.ts'],
  })

export const readCode = (model: ReadModel): Code<ReadWorld> => {
  const bounds = { ...model.bounds, reader: model.reader, maxConfirmations: 2 }
  return codeWithoutLoops({
    initial: initialReadWorld(bounds),
    textOf: readText,
    successors: (world) => [...readMoves(world, bounds)],
  })
}
