import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { Tape } from '#daemon/replay/tape.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { memoryKv } from '#tools/harness/store/memory-kv.ts'
import { livesOf } from '#tools/replay/recording.ts'

/** The bytes that a tape has written after its first step, whose message has `bytes`. */
const writtenAfter = (bytes: number): number => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
  const lives = livesOf(quorum)
  quorum.startAll()
  const { first, store, events } = expectDefined(lives[0], 'a process')
  const tape = new Tape(memoryKv(store).disk, assert.ifError)
  const state = tape.start(first.config, first.monmap)
  tape.take()
  tape.addMessageBytes(bytes)
  tape.step(state, expectDefined(events[0], 'an event'))
  return tape.length
}

// The recorder decides by the written bytes where a file ends; steps that are kept would make it far too long.
describe('a tape', () => {
  it('buffers the step of a small message, and writes that of a large one at once', () => {
    assert.equal(writtenAfter(100), 0)
    assert.ok(writtenAfter(1 << 20) > 0)
  })
})
