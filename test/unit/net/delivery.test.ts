/** The order in which the node gets the events of peer monitors and of clients. */
import assert from 'node:assert/strict'
import { setImmediate as turn } from 'node:timers/promises'
import type { NetEvent } from '../../../src/net/contract.ts'
import { Delivery } from '../../../src/net/delivery.ts'
import { CLIENTS_MS, WAITING_EVENTS_MAX } from '../../../src/net/limit.ts'

const event = (connection: number): NetEvent => ({ _tag: 'KeepaliveReceived', connection })
const MONITOR = -1

describe('The delivery of events', () => {
  it('lets peer monitors overtake clients, whose events keep their order over several turns', async () => {
    let nowMs = 0
    const got: number[] = []
    // The node takes as long for one event as all clients may have in one turn.
    const delivery = new Delivery(
      () => nowMs,
      (each) => {
        nowMs += CLIENTS_MS
        if ('connection' in each) got.push(each.connection)
      },
    )
    for (const client of [1, 2, 3]) delivery.add(event(client), false)
    assert.deepEqual(got, [])
    await Promise.resolve()
    assert.deepEqual(got, [1])
    delivery.add(event(MONITOR), true)
    await Promise.resolve()
    assert.deepEqual(got, [1, MONITOR])
    await turn()
    await turn()
    await turn()
    assert.deepEqual(got, [1, MONITOR, 2, 3])
  })

  it('lets no more events wait than its limit', async () => {
    let nowMs = 0
    const got: number[] = []
    const delivery = new Delivery(
      () => ++nowMs * CLIENTS_MS,
      (each) => void ('connection' in each && got.push(each.connection)),
    )
    const all = Array.from({ length: 3 * WAITING_EVENTS_MAX }, (_, i) => i)
    for (const client of all) delivery.add(event(client), false)
    await Promise.resolve()
    assert.ok(got.length >= 2 * WAITING_EVENTS_MAX)
    while (got.length < all.length) await turn()
    assert.deepEqual(got, all)
  })
})
