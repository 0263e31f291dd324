/**
 * Whole monitors and spec/MonQuorum.tla have the same graph of states, in the models of the manifest that are named below.
 * `make nightly` compares larger ones. Needs Java and the model checker's jar.
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { compareQuorum } from '#conformance/graph/quorum/graph.ts'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'
import { nightlyIf } from '#tools/harness/nightly.ts'

/** The numbers of states and of edges. The manifest may count more states, which differ only in history variables. */
const MODELS = {
  'MonQuorum-probes': [146, 235],
  'MonQuorum-failover': [3229, 8104],
  'MonQuorum-any': [4745, 16_442],
  'MonQuorum-pair': [9102, 17_760],
  'MonQuorum-strict-deposed': [88, 151],
  'MonQuorum-strict-restart': [902, 1509],
  'MonQuorum-strict-pair': [2103, 3724],
  'MonQuorum-strict-failover': [2701, 6433],
}

/** `make ci` compares their variants with strict leases. */
const NIGHTLY = ['MonQuorum-failover', 'MonQuorum-pair']

describe('whole monitors and their specification have the same states and steps', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.

  before(async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
  })

  for (const [name, counts] of Object.entries(MODELS))
    it(`in the model ${name}${nightlyIf(NIGHTLY.includes(name))}`, async () => {
      assert.deepEqual(await compareQuorum(name), E.right({ onlyInLeft: [], onlyInRight: [], counts }))
    })
})
