/** The beacon timeouts have the state graph of spec/MonBeacon.tla. `make check` compares smaller models of each kind of daemon. Needs Java. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { beaconGraph } from '#conformance/graph/beacon/graph.ts'
import { beaconCode } from '#conformance/graph/beacon/world.ts'
import { firstDifference } from '#conformance/graph/first-difference.ts'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'

describe('the beacon timeout of an MDS and its specification', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.

  it('have the same states and edges with the default timeouts', async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
    const model = { kind: 'mds', downGrace: 8 } as const
    const spec = await beaconGraph(model)
    assert.ok(E.isRight(spec), E.isLeft(spec) ? spec.left : '')
    assert.equal(firstDifference(beaconCode(model), spec.right, 'MonBeacon'), undefined)
  })
})
