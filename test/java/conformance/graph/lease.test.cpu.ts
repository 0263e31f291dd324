/** The production code of leases and reads has the same graph of states as its specifications. Needs Java and the model checker's jar. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { type Code, firstDifference } from '#conformance/graph/first-difference.ts'
import { edgeCountOf, type TextGraph } from '#conformance/graph/graph.ts'
import {
  LEASE_MODELS,
  leaseCode,
  leaseGraph,
  type LeaseModel,
  LOST,
  OF_LOST,
  READ_MODELS,
  readCode,
  readGraph,
} from '#conformance/graph/lease/graph.ts'
import type { LeaseBounds } from '#conformance/graph/lease/world.ts'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'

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

const MODELS: Readonly<Record<string, LeaseModel>> = {
  ...LEASE_MODELS,
  'a monitor restarts @nightly': {
    bounds: { ...LOST, lengths: [2], maxRestarts: 1 },
    constants: { ...OF_LOST, Lengths: '{2}', MaxRestarts: '1' },
    counts: [14_324, 65_167],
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

const assertEqual = <World>(
  code: Code<World>,
  graph: E.Either<string, TextGraph>,
  { counts }: LeaseModel,
): void => {
  if (E.isLeft(graph)) assert.fail(graph.left)
  assert.equal(firstDifference(code, graph.right), undefined)
  assert.deepEqual([graph.right.size, edgeCountOf(graph.right)], counts)
}

describe('leases and their specification have the same states and steps', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.

  before(async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
  })

  for (const [title, model] of Object.entries(MODELS))
    it(`when ${title}`, async () => assertEqual(leaseCode(model), await leaseGraph(model), model))

  for (const [title, model] of Object.entries(READ_MODELS))
    it(`when a read without a lease arrives ${title}`, async () =>
      assertEqual(readCode(model), await readGraph(model), model))
})
