/** The counterexample of each must-fail model, on the production code. Needs no Java. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { ADAPTERS } from '#conformance/graph/counterexample/adapter.ts'
import { readCounterexamples, sourceHashOf } from '#conformance/graph/counterexample/file.ts'
import { readManifest } from '#conformance/tlc/manifest.ts'

const manifest = await readManifest()
assert.ok(E.isRight(manifest))

describe('the counterexample', () => {
  for (const model of manifest.right.filter(({ expect }) => expect !== 'ok')) {
    it(`of ${model.name} is replayed`, async () => {
      const counterexample = readCounterexamples(model.module)[model.name]
      assert.ok(
        counterexample?.source === (await sourceHashOf(model)),
        'it is missing or stale: run make generate',
      )
      const adapter = ADAPTERS[model.module] ?? assert.fail('its specification has no adapter')
      adapter.replay(counterexample, model)
    })
  }
})
