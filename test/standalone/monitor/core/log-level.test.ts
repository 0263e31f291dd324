/** The shell passes each step the highest log level that is written, so that the step can omit the other lines. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { computeDigest, stateHashOf } from '#daemon/replay/digest.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import { Turn } from '#monitor/core/turn.ts'
import { step } from '#monitor/step.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { type Life, livesOf } from '#tools/replay/recording.ts'

const lifeWithWrite = (): Life => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
  const lives = livesOf(quorum)
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0))
  quorum.client(0).setKey('key', 'value')
  quorum.wait(2000)
  return expectDefined(lives[0], 'a process')
}

const levelsIn = (effects: readonly MonitorEffect[]): readonly number[] =>
  effects.flatMap((effect) => (effect._tag === 'Log' ? [effect.level] : []))

describe('a step with a highest log level', () => {
  it('omits the lines above that level, and nothing else', () => {
    const { first, events } = lifeWithWrite()
    let state = first
    let leftOut = 0
    for (const event of events) {
      const [quietState, quiet] = step(state, { ...event, logLevelMax: 5 })
      const [next, all] = step(state, event)
      assert.deepEqual(computeDigest(stateHashOf(quietState), quiet), computeDigest(stateHashOf(next), all))
      if (next.config === state.config)
        assert.deepEqual(
          levelsIn(quiet),
          levelsIn(all).filter((level) => level <= 5),
        )
      leftOut += all.length - quiet.length
      state = next
    }
    assert.ok(leftOut > 10)
  })

  it('keeps all lines from the point at which it changes the options', () => {
    const { first, events } = lifeWithWrite()
    const turn = new Turn(first, { ...expectDefined(events[0], 'an event'), logLevelMax: 5 })
    turn.log(10, 'before')
    const { options } = first.config.options.withAll('override', [['debug_mon', '20']])
    turn.state = { ...first, config: { ...first.config, options } }
    turn.log(20, 'after')
    assert.deepEqual(levelsIn(turn.effects), [20])
  })
})
