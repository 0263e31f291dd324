/** The production code and spec/MonMembership.tla have the same graph of states. Needs Java and the model checker's jar. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { firstDifference } from '#conformance/graph/first-difference.ts'
import { membershipBounds, membershipGraph, SMALL_MODELS } from '#conformance/graph/membership/graph.ts'
import { membershipCode } from '#conformance/graph/membership/world.ts'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'

const differenceIn = async (constants: Readonly<Record<string, string>>): Promise<string> => {
  const graph = await membershipGraph(constants)
  assert.ok(E.isRight(graph), E.isLeft(graph) ? graph.left : '')
  return firstDifference(membershipCode(membershipBounds(constants)), graph.right) ?? ''
}

describe('membership and its specification', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.

  before(async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
  })

  for (const [name, constants] of Object.entries(SMALL_MODELS))
    it(`have the same states and steps in the model ${name}`, async () =>
      assert.equal(await differenceIn(constants), ''))

  it('differ when the specification has a bug', async () =>
    assert.match(
      await differenceIn({ ...SMALL_MODELS.syncs, MaxFaults: '1', MutantId: '"EmptiedStoreVotes"' }),
      /^SyncStart has different results:\n +mon\[1\]\.needs is 1 in the code, and 0 in the specification/,
    ))
})
