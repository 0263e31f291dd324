/** Which handshakes begin when more sockets arrive than the monitor can serve at once. */
import assert from 'node:assert/strict'
import { Duplex } from 'node:stream'
import { setImmediate as turn } from 'node:timers/promises'
import { Entrance } from '../../../src/net/entrance.ts'
import { ARRIVALS_MAX, BEGUN_PER_TURN } from '../../../src/net/limit.ts'

const socket = (): Duplex => new Duplex({ read: () => undefined, write: (_, __, done) => done() })

describe('The entrance for sockets', () => {
  let nowMs = 0
  let hasRoom = true
  let begun: number[] = []
  const entrance = (): Entrance =>
    new Entrance({
      awakeMs: () => nowMs,
      patienceMs: 10_000,
      hasRoom: () => hasRoom,
      makeRoom: () => hasRoom,
    })
  const arrive = (at: Entrance, count: number): readonly Duplex[] =>
    Array.from({ length: count }, (_, i) => {
      const each = socket()
      at.arrive(each, () => begun.push(i))
      return each
    })

  beforeEach(() => {
    nowMs = 0
    hasRoom = true
    begun = []
  })

  it('begins a few in each turn of the event loop, and of those that wait the newest first', async () => {
    arrive(entrance(), 3 * BEGUN_PER_TURN)
    const first = Array.from({ length: BEGUN_PER_TURN }, (_, i) => i)
    assert.deepEqual(begun, first)
    await turn()
    assert.deepEqual(begun, [...first, ...first.map((i) => 3 * BEGUN_PER_TURN - 1 - i)])
    await turn()
    assert.equal(begun.length, 3 * BEGUN_PER_TURN)
  })

  it('does not begin for a client that has left, or that has given up by now', async () => {
    const at = entrance()
    const sockets = arrive(at, BEGUN_PER_TURN + 2)
    sockets.at(-1)?.destroy()
    await turn()
    assert.equal(begun.length, BEGUN_PER_TURN + 1)
    hasRoom = false
    const late = arrive(at, 2)
    nowMs = 10_001
    hasRoom = true
    await turn()
    assert.equal(begun.length, BEGUN_PER_TURN + 1)
    assert.deepEqual(
      late.map(({ destroyed }) => destroyed),
      [true, true],
    )
  })

  it('sees that a client has left after its greeting, and keeps the greeting of one that stays', async () => {
    hasRoom = false
    const at = entrance()
    const [leaving, staying] = [socket().pause(), socket()]
    const heard: string[] = []
    for (const each of [leaving, staying]) {
      at.arrive(each, () => each.on('data', (chunk: Buffer) => heard.push(chunk.toString())))
      each.push(each === leaving ? 'goodbye' : 'hello')
    }
    leaving.push(null)
    await turn()
    assert.ok(leaving.destroyed)
    hasRoom = true
    while (heard.length === 0) await turn()
    assert.deepEqual(heard, ['hello'])
  })

  it('waits until there is room for one more handshake', async () => {
    hasRoom = false
    const at = entrance()
    arrive(at, 1)
    await turn()
    assert.deepEqual(begun, [])
    hasRoom = true
    while (begun.length === 0) await turn()
    assert.deepEqual(begun, [0])
  })

  it('closes the oldest of too many that wait', () => {
    hasRoom = false
    const at = entrance()
    const sockets = arrive(at, ARRIVALS_MAX + 2)
    assert.deepEqual(
      sockets.flatMap(({ destroyed }, i) => (destroyed ? [i] : [])),
      [0, 1],
    )
    at.close()
    assert.ok(sockets.every(({ destroyed }) => destroyed))
  })
})
