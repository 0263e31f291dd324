/** Which handshakes begin when more sockets arrive than the monitor can serve at once. */
import assert from 'node:assert/strict'
import { Duplex } from 'node:stream'
import { setImmediate as nextIteration } from 'node:timers/promises'
import { Handshakes } from '#io/net/handshakes.ts'
import { PENDING_SOCKETS_MAX, READY_TIMEOUT_MS } from '#io/net/limit.ts'
import { NET_LIMITS } from '#io/net/net-context.ts'
import { Pump } from '#io/net/pump.ts'
import { until } from './loopback.ts'

const ignore = (): void => undefined
const socket = (): Duplex => new Duplex({ read: ignore, write: (_, __, done) => done() })

describe('the accept queue', () => {
  const limits = { ...NET_LIMITS }
  let nowMs: number
  let begun: number[]
  let handshakes: Handshakes
  const arrive = (count: number): readonly Duplex[] =>
    Array.from({ length: count }, (_, i) => {
      const each = socket()
      handshakes.accept(each, () => begun.push(i))
      return each
    })

  beforeEach(() => {
    ;[nowMs, begun, limits.handshakesMax] = [0, [], 1]
    const log = { debug: ignore, info: ignore, warn: ignore }
    handshakes = new Handshakes({ limits, log, emit: ignore }, new Pump(() => nowMs))
  })

  it('begins with the newest socket, and skips those that are closed', async () => {
    arrive(4)[2]?.destroy()
    await nextIteration()
    assert.deepEqual(begun, [3, 1, 0])
  })

  it('closes sockets whose client has given up by now', async () => {
    const [late] = arrive(1)
    nowMs = READY_TIMEOUT_MS + 1
    await nextIteration()
    assert.deepEqual([begun, late?.destroyed], [[], true])
  })

  it('waits at the limit of handshakes, notices clients that disconnect meanwhile, and keeps the banner of one that stays', async () => {
    limits.handshakesMax = 0
    const [leaving, staying] = [socket().pause(), socket()]
    const heard: string[] = []
    for (const each of [leaving, staying]) {
      handshakes.accept(each, () => each.on('data', (chunk: Buffer) => heard.push(chunk.toString())))
      each.push(each === leaving ? 'goodbye' : 'hello')
    }
    leaving.push(null)
    await nextIteration()
    assert.deepEqual([heard, leaving.destroyed], [[], true])
    limits.handshakesMax = 1
    await until(() => heard.length > 0, 'the banner')
    assert.deepEqual(heard, ['hello'])
  })

  it('closes the oldest socket when too many are waiting', () => {
    const sockets = arrive(PENDING_SOCKETS_MAX + 2)
    assert.deepEqual(
      sockets.flatMap(({ destroyed }, i) => (destroyed ? [i] : [])),
      [0, 1],
    )
    handshakes.dropAll()
    assert.ok(sockets.every(({ destroyed }) => destroyed))
  })
})
