/** Monitors that get only 1 to 2 % of a core. */
import assert from 'node:assert/strict'
import { shedsWork } from '#monitor/detection/peer/pace.ts'
import { whyPreVoteIsOff } from '#monitor/detection/peer/support.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { assertStays, metric, monStatus } from '../link/scenario.ts'
import { commandMs, settled, writes } from './load.ts'

/** A real monitor with 1.5 % of a core handles about eight events a second. */
const STEP_MS = 120

/** A quorum whose monitors stop for the time that their steps have taken, as under a CPU quota. */
class LimitedQuorum extends SimulatedQuorum {
  limited: readonly number[] = []
  private readonly stepCounts = new Map<number, number>()

  constructor(size: number) {
    super({ size, seed: 1, writeMsMax: Array.from({ length: size }, () => 1) })
    settled(this)
    this.onStep = ({ index }) => {
      if (!this.limited.includes(index)) return
      const count = this.stepCounts.get(index) ?? 0
      this.stepCounts.set(index, count + 1)
      if (count === 0) this.clock.after(0, () => this.throttle(index))
    }
  }

  private throttle(index: number): void {
    this.stop(index)
    this.clock.after(STEP_MS * (this.stepCounts.get(index) ?? 0), () => {
      this.stepCounts.delete(index)
      this.resume(index)
    })
  }
}

const writeCount = (quorum: SimulatedQuorum, forMs: number): number =>
  writes(quorum, 1, { forMs, pauseMs: 1000 }).length

describe('monitors that are short of CPU time', () => {
  it('keep committing, replace their leader, and fail over fast again when the shortage has ended', () => {
    const quorum = new LimitedQuorum(5)
    quorum.limited = [0, 1, 2, 3, 4]
    writeCount(quorum, 60_000)
    assertStays(quorum, 'a: abcde', () => assert.ok(writeCount(quorum, 40_000) >= 6))
    assert.equal(whyPreVoteIsOff(quorum.mon(1).state), 'the monitors are short of CPU time')
    assert.deepEqual(monStatus(quorum, 1)['slow_pace'], { cause: 'starvation', silence_ms: 10_000 })
    assert.equal(metric(quorum, 1, 'slow_pace'), 'starvation 1')
    quorum.crash(0)
    assert.ok(writeCount(quorum, 40_000) >= 4, quorum.describe())
    quorum.limited = []
    quorum.wait(70_000)
    writeCount(quorum, 1)
    quorum.stop(1)
    quorum.until(() => quorum.isQuorum(2, 3, 4), 3000)
  })

  for (const index of [0, 2])
    it(`replace rank ${index} no later than Ceph's would, if it hangs just after a shortage`, () => {
      const quorum = new LimitedQuorum(3)
      quorum.limited = [0, 1, 2]
      writeCount(quorum, 20_000)
      quorum.limited = []
      writeCount(quorum, 10_000)
      assert.ok(shedsWork(quorum.mon(1).state))
      quorum.stop(index)
      const ms = commandMs(quorum, 1, { prefix: 'config-key set', key: 'k', val: 'v' })
      assert.ok(ms < 15_000, `${ms} ms`)
    })

  it('slow the pace of the others only when one of them is needed', () => {
    const quorum = new LimitedQuorum(3)
    quorum.limited = [2]
    writeCount(quorum, 30_000)
    assert.ok(!shedsWork(quorum.mon(1).state))
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    assert.ok(writeCount(quorum, 40_000) >= 6, quorum.describe())
    assert.ok(shedsWork(quorum.mon(1).state))
  })
})
