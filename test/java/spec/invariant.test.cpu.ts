/** TLC checks the invariants of the proofs in every reachable state of small models. That needs no TLAPS. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'
import { runTlc, type TlcOptions, type TlcRun } from '#conformance/tlc/tlc.ts'

const check = async (options: TlcOptions): Promise<TlcRun> => {
  const run = await runTlc({
    library: 'spec',
    isSmall: true,
    workerCount: 1,
    countsActions: false,
    ...options,
  })
  assert.ok(E.isRight(run), E.isLeft(run) ? run.left : '')
  return run.right
}

const MODELS = [
  { module: 'spec/proof/MCMembershipInvariant.tla', states: 2515 },
  {
    module: 'spec/proof/MCLeaseInvariant.tla',
    config: 'spec/MCMonLease.cfg',
    constants: { Schedule: '"changing"' },
    invariants: ['LeaseInv'],
    states: 2615,
  },
  {
    module: 'spec/proof/MCLeaseInvariant.tla',
    config: 'spec/MCMonLease.cfg',
    constants: { Schedule: '"changing"', Slowest: '99', Drift: '101', Lengths: '{100}', Clocks: '"apart"' },
    invariants: ['LeaseInv'],
    states: 8613,
  },
  {
    module: 'spec/proof/MCReadInvariant.tla',
    config: 'spec/MCMonRead.cfg',
    constants: { Schedule: '"changing"' },
    invariants: ['LeaseInv', 'ReadInv'],
    states: 502,
  },
  { module: 'spec/proof/MCPaxosInvariant.tla', states: 395 },
]

describe('the inductive invariant', function () {
  this.timeout(0) // Bounded by states, however busy the machine is.

  before(async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
  })

  for (const { states, ...model } of MODELS)
    it(`of ${model.module} holds in all ${states} states of a model`, async () => {
      const run = await check(model)
      assert.deepEqual(run.verdict, { _tag: 'Ok' })
      assert.equal(run.distinctCount, states)
    })
})
