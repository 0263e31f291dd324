import assert from 'node:assert/strict'
import { setImmediate as nextIteration } from 'node:timers/promises'
import { TIME_SLICE_MS } from '#io/net/limit.ts'
import { Pump, type Queue } from '#io/net/pump.ts'

describe("the messenger's pump", () => {
  /** Each task takes `costMs`. */
  const pumpOf = (costMs: number) => {
    let nowMs = 0
    const ran: string[] = []
    const pump = new Pump(() => nowMs)
    const add = (queue: Queue, name: string, then?: () => void): void =>
      pump.add(queue, () => {
        nowMs += costMs
        ran.push(name)
        then?.()
      })
    return { add, ran }
  }

  it('serves all queues round robin within one deadline, and peer monitors also after it', async () => {
    const { add, ran } = pumpOf(TIME_SLICE_MS / 2)
    for (const queue of ['read', 'handshake', 'bulk'] as const)
      for (const i of [1, 2]) add(queue, `${queue} ${i}`)
    assert.equal(ran.length, 0)
    await Promise.resolve()
    assert.deepEqual(ran.splice(0), ['read 1', 'handshake 1'])
    add('event', 'closed')
    add('peerEvent', 'lease')
    await Promise.resolve()
    assert.deepEqual(ran.splice(0), ['lease'])
    await nextIteration()
    assert.deepEqual(ran.splice(0), ['closed', 'bulk 1'])
    await nextIteration()
    assert.deepEqual(ran, ['read 2', 'handshake 2'])
  })

  it('delivers the event of a frame before it reads the next frame', async () => {
    const { add, ran } = pumpOf(0)
    for (const i of [1, 2]) add('read', `frame ${i}`, () => add('event', `message ${i}`))
    await Promise.resolve()
    assert.deepEqual(ran, ['frame 1', 'message 1', 'frame 2', 'message 2'])
  })
})
