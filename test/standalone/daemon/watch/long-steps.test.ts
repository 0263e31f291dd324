import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { GRAIN_MS, LongSteps } from '#daemon/watch/long-steps.ts'
import { awakeMs, threadCpuMs } from '#io/os/clock.ts'
import { linuxOnly } from '#tools/harness/linux-only.ts'

describe('the long steps of a monitor', () => {
  let [clockMs, usedMs, readCount] = [0, 0, 0]
  let steps: LongSteps
  beforeEach(() => {
    ;[clockMs, usedMs, readCount] = [0, 0, 0]
    steps = new LongSteps({
      awakeMs: () => clockMs,
      threadCpuMs: () => {
        readCount++
        return usedMs
      },
    })
  })
  const spend =
    (ms: number, waitedMs = 0) =>
    (): void => {
      usedMs += ms
      clockMs += ms + waitedMs
    }
  const TICK = { _tag: 'TimerFired', timer: 'tick' } as const

  it('are recorded by event, keeping the longest of each', () => {
    for (const ms of [20, 70, 30]) steps.measure(TICK, spend(ms))
    steps.measure({ _tag: 'Started' }, spend(15))
    steps.measure({ _tag: 'WriteDone' }, spend(9))
    assert.deepEqual(Object.fromEntries(steps.take()), { 'timer tick': 70, Started: 15 })
    assert.equal(steps.take().size, 0)
  })

  it('include neither the time spent waiting for a processor nor the work between steps', () => {
    steps.measure(TICK, spend(1, 500))
    spend(300)()
    steps.measure(TICK, spend(12, 500))
    assert.deepEqual([...steps.take().values()], [12])
  })

  it('include a step that throws', () => {
    const failing = (): void => {
      spend(40)()
      throw new Error('not in memory')
    }
    assert.throws(() => steps.measure(TICK, failing), /not in memory/)
    assert.deepEqual([...steps.take().values()], [40])
  })

  it('cost no system call for each short step', () => {
    for (let i = 0; i < 1024; i++) steps.measure(TICK, spend(1 / 32))
    assert.equal(readCount, 32 / GRAIN_MS)
  })

  linuxOnly('its clock of a thread').it(
    'are measured by a clock that stops while the thread sleeps',
    async () => {
      const before = threadCpuMs()
      while (threadCpuMs() === before);
      const [used, awake] = [threadCpuMs(), awakeMs()]
      await sleep(300)
      assert.ok(threadCpuMs() - used < (awakeMs() - awake) / 2)
    },
  )
})
