import assert from 'node:assert/strict'
import { memoize } from '#base/memo.ts'
import { lazyWork } from '#base/work.ts'
import { step } from '#monitor/step.ts'
import { largeMap } from '#tools/harness/simulated/large-cluster.ts'
import { assertPure } from '#tools/harness/simulated/purity.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { startWithMap } from './start-with-map.ts'

describe('a step that is run twice', () => {
  it('gives the same result for every event of a run with jobs, subscribers and an election', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1, purityPeriod: 1 })
    startWithMap(quorum, largeMap(300, 8))
    quorum.ask(0, { prefix: 'osd set', key: 'noout' })
    for (const what of ['osdmap', 'osdmap', 'log-info', 'log-info']) quorum.client(1).subscribe(what, 1n)
    for (const prefix of ['osd dump', 'osd dump', 'report', 'auth get-or-create', 'osd out'])
      assert.equal(quorum.ask(1, { prefix, entity: 'client.x', ids: ['1'] }).code, 0, prefix)
    assert.ok(quorum.mon(0).state.nextJob > 1 && quorum.mon(1).state.nextJob > 1)
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2))
  })

  const hits = memoize((_: object) => ({ count: 0 }))
  let calls = 0
  for (const [what, value] of [
    ['a variable', () => calls++],
    ['a memo', () => Math.min(1, hits(step).count++)],
    ['a generator in the state', () => lazyWork(() => 1)],
  ] as const)
    it(`is found to depend on ${what}`, () => {
      const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
      const mon = quorum.mon(0)
      const impure: typeof step = (state) => [{ ...state, ...{ extra: value() } }, []]
      value()
      assert.throws(
        () => assertPure(impure, mon.state, { _tag: 'Started', ...quorum.stampOf(mon) }),
        /\.state\.extra/,
      )
    })
})
