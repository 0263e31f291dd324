import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { generateBehaviours, replayBehaviour } from '#conformance/graph/beyond/behaviour.ts'
import { checkRaisedModel, raisedModels } from '#conformance/graph/beyond/raised.ts'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'
import { type Model, readManifest } from '#conformance/tlc/manifest.ts'
import { tlcOptionsOf } from '#conformance/tlc/model-run.ts'
import { runTlc } from '#conformance/tlc/tlc.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'

describe('`make beyond-bounds`', () => {
  let raised: readonly Model[] = []
  const named = (name: string): Model => raised.find((model) => model.name === name) ?? assert.fail(name)

  before(async function () {
    const jar = await tla2toolsJar()
    if (E.isLeft(jar)) {
      console.log(`      skipped: ${jar.left}`)
      this.skip()
    }
    raised = raisedModels(getOrThrow(await readManifest()))
  })

  it('raises each bound of a model, by two epochs for an election, unless the manifest has that model', () => {
    assert.deepEqual(
      raised.map(({ name }) => name).filter((name) => name.startsWith('MonElection ')),
      ['MonElection MaxQueue=3', 'MonElection MaxWrites=2', 'MonElection MaxFaults=2'],
    )
    assert.equal(named('MonElection-calm MaxEpoch=6').constants?.['MaxFaults'], '0')
  })

  it('searches a raised model completely, and fails if it has a violation', async () => {
    const effort = { seconds: 250, seed: 1, workerCount: 1 }
    const model = named('MonPaxos-single MaxProposals=3')
    assert.match(getOrThrow(await checkRaisedModel(model, effort)), /^complete, \d{3} states$/)
    const result = await checkRaisedModel({ ...model, invariants: ['Witness_TwoVersions'] }, effort)
    assert.match(E.isLeft(result) ? result.left : '', /^Witness_TwoVersions is violated/)
  })

  it("does not count TLC's start against the time limit of a search or a simulation", async () => {
    const options = { ...tlcOptionsOf(named('MonElection MaxFaults=2')), isSmall: true, stopAfterMs: 1 }
    for (const mode of [{}, { simulation: { seed: 1, depth: 10 } }]) {
      assert.equal(getOrThrow(await runTlc({ ...options, ...mode })).verdict._tag, 'Stopped')
      const invalid = getOrThrow(await runTlc({ ...options, ...mode, invariants: ['Undefined'] }))
      assert.equal(invalid.verdict._tag, 'Failed')
    }
  })

  it('replays a behaviour of five monitors on the code, and fails if a state of it is changed', async () => {
    const [behaviour = ''] = getOrThrow(await generateBehaviours('Paxos', { seed: 5, count: 1, depth: 120 }))
    assert.ok(replayBehaviour('Paxos', behaviour) > 10)
    const changed = behaviour.replace(/acceptedPn \|-> ([1-9]\d\d)/, 'acceptedPn |-> 9$1')
    assert.throws(() => replayBehaviour('Paxos', changed), /the code does not take the step STATE_\d+/)
  })
})
