import assert from 'node:assert/strict'
import { limitMemory } from '../../src/node/os/memory-limit.ts'

describe('the limit of memory', () => {
  it('ends a monitor that stays above it, and no other', async function () {
    this.timeout(30_000)
    const stops: (() => void)[] = []
    const why = await new Promise<string>((resolve) => {
      for (const bytes of [0, 2 ** 40, 2 ** 20]) stops.push(limitMemory(bytes, resolve))
    })
    for (const stop of stops) stop()
    assert.match(why, /needs \d+ MiB, and monclave_memory_limit is 1 MiB/)
  })
})
