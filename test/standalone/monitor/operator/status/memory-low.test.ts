import assert from 'node:assert/strict'
import { isAnyLowOnMemory } from '#service/health/memory.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('a monitor that is low on memory', () => {
  for (const end of ['it has enough again', 'it is down'])
    it(`is named in a health check, and all monitors throttle clients until ${end}`, () => {
      const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(0, 1, 2))
      const throttling = (): number =>
        quorum.mons.filter(
          ({ up, state }) => up && isAnyLowOnMemory(state.services.health, state.quorum.ranks),
        ).length
      const health = (): string => quorum.ask(0, { prefix: 'health', detail: 'detail' }).data
      const shortage = { bytes: 420 << 20, limitBytes: 512 << 20, limit: 'option' } as const
      quorum.happen(quorum.mon(2), { _tag: 'MemoryMeasured', shortage })
      quorum.until(() => throttling() === 3)
      assert.match(
        health(),
        /MON_MEMORY_LOW: mon c is low on memory\n +mon.c uses 420 MiB of 512 MiB, .* raise monclave_memory_limit/,
      )
      if (end === 'it is down') quorum.crash(2)
      else quorum.happen(quorum.mon(2), { _tag: 'MemoryMeasured', shortage: undefined })
      quorum.wait(30_000)
      assert.equal(throttling(), 0)
      assert.doesNotMatch(health(), /MON_MEMORY_LOW/)
    })
})
