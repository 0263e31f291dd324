/**
 * The production code of leases and spec/MonLease.tla have the same graph of states, within the bounds below. Steps that change
 * nothing are left out. Needs Java and the model checker's jar.
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import {
  edgeCountOf,
  enumerate,
  graphDifference,
  type TextGraph,
} from '../../../../conformance/graph/graph.ts'
import { leaseSpecText, leaseText } from '../../../../conformance/graph/lease/text.ts'
import {
  initialLeaseWorld,
  type LeaseBounds,
  leaseSuccessors,
  specStateOf,
} from '../../../../conformance/graph/lease/world.ts'
import {
  initialReadWorld,
  readMoves,
  readSpecText,
  readText,
} from '../../../../conformance/graph/lease/read-world.ts'
import { specGraph } from '../../../../conformance/graph/spec-graph.ts'
import { tla2toolsJar } from '../../../../conformance/tlc/fetch-tla2tools.ts'

interface Model {
  readonly bounds: LeaseBounds
  readonly constants: Readonly<Record<string, string>>
  readonly counts: readonly [states: number, edges: number]
}

/** With no version, the search ends before the last election. */
const LOST: LeaseBounds = {
  size: 3,
  old: [],
  elections: [[[0, [0, 1, 2]]], [[1, [1, 2]]]],
  lengths: [1],
  drift: 1,
  rates: [[1, 1, 1]],
  maxVersion: 0,
  maxRestarts: 0,
}
const OF_LOST = { Schedule: '"lost"', MaxVersion: '0' }
const CHANGING: LeaseBounds = {
  ...LOST,
  old: [2],
  elections: [
    [[0, [0, 1]]],
    [[1, [1, 2]]],
    [
      [0, [0, 1]],
      [1, [0, 1]],
      [0, [0, 2]],
    ],
  ],
}
const OF_CHANGING = { Schedule: '"changing"', Old: '{c}', CephLength: '2' }

const MODELS: Readonly<Record<string, Model>> = {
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
  'a monitor restarts @nightly': {
    bounds: { ...LOST, lengths: [2], maxRestarts: 1 },
    constants: { ...OF_LOST, Lengths: '{2}', MaxRestarts: '1' },
    counts: [14_324, 65_167],
  },
  'a quorum has three of five monitors': {
    bounds: { ...LOST, size: 5, elections: [[[0, [0, 1, 2]]], []], rates: [[1, 1, 1, 1, 1]] },
    constants: { ...OF_LOST, Monitors: '{a, b, c, d, e}', Schedule: '"one shared"' },
    counts: [347, 1042],
  },
  "the quorum changes to Ceph's rule and back, and commits @nightly": {
    bounds: { ...CHANGING, maxVersion: 1 },
    constants: { ...OF_CHANGING, MaxEpoch: '3', MaxVersion: '1' },
    counts: [14_715, 49_582],
  },
  'leases differ in length, and the leader is lost @nightly': {
    bounds: { ...LOST, lengths: [1, 2] },
    constants: { ...OF_LOST, Lengths: '{1, 2}' },
    counts: [33_042, 142_431],
  },
  "the quorum changes to Ceph's rule and back, and a monitor restarts with either rule @nightly": {
    bounds: { ...CHANGING, elections: [...CHANGING.elections, []], maxRestarts: 1 },
    constants: { ...OF_CHANGING, MaxEpoch: '4', MaxVersion: '0', MaxRestarts: '1' },
    counts: [17_525, 65_294],
  },
}

/** For spec/MonRead.tla. */
const READS: Readonly<Record<string, Model & { readonly reader: number }>> = {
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
}

const withoutLoops = (graph: TextGraph): TextGraph =>
  new Map(
    [...graph].map(([text, edges]) => [
      text,
      new Set([...edges].filter((edge) => !edge.endsWith(`\t${text}`))),
    ]),
  )

describe('leases and their specification have the same states and steps', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.

  before(async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
  })

  for (const [title, { bounds, constants, counts }] of Object.entries(MODELS))
    it(`when ${title}`, async () => {
      const found = await specGraph({
        module: 'MCMonLease',
        constants,
        textOf: leaseSpecText,
        textFiles: ['lease/text.ts'],
        isSmall: true,
      })
      if (E.isLeft(found)) assert.fail(found.left)
      const ofSpec = withoutLoops(found.right)
      const ofCode = withoutLoops(
        enumerate(
          initialLeaseWorld(bounds),
          (world) => leaseText(specStateOf(world)),
          (world) => leaseSuccessors(world, bounds),
          2 * ofSpec.size,
        ),
      )
      assert.deepEqual(graphDifference(ofSpec, ofCode, 1), { onlyInLeft: [], onlyInRight: [] })
      assert.deepEqual([ofCode.size, edgeCountOf(ofCode)], counts)
    })

  for (const [title, { reader, bounds: ofLeases, constants, counts }] of Object.entries(READS))
    it(`when a read without a lease arrives ${title}`, async () => {
      const textFiles = ['lease/text.ts', 'lease/read-world.ts']
      const found = await specGraph({
        module: 'MCMonRead',
        constants,
        textOf: readSpecText,
        textFiles,
        isSmall: true,
      })
      if (E.isLeft(found)) assert.fail(found.left)
      const bounds = { ...ofLeases, reader, maxConfirmations: 2 }
      const ofCode = withoutLoops(
        enumerate(
          initialReadWorld(bounds),
          readText,
          (world) => [...readMoves(world, bounds)],
          2 * found.right.size,
        ),
      )
      assert.deepEqual(graphDifference(withoutLoops(found.right), ofCode, 1), {
        onlyInLeft: [],
        onlyInRight: [],
      })
      assert.deepEqual([ofCode.size, edgeCountOf(ofCode)], counts)
    })
})
