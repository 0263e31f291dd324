import assert from 'node:assert/strict'
import type { Socket } from 'node:net'
import { expectDefined } from '#base/assert.ts'
import { portOf } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { BufferLimiter, type BufferingSocket } from '#io/net/buffer-limiter.ts'
import { FRONT_BYTES_MAX } from '#io/net/limit.ts'
import type { NetLimits } from '#io/net/net-context.ts'
import { Pump } from '#io/net/pump.ts'
import { listeningPeer, testAuthClient, testMessage, testPeer, until, type TestPeer } from './loopback.ts'
import { closedByPeer, messageBytesOf, openRawSession } from './raw-session.ts'

describe('limits of the messenger', () => {
  const peers: TestPeer[] = []
  const listen = async (limits: Partial<NetLimits> = {}): Promise<TestPeer> => {
    const peer = await listeningPeer({ type: 'mon', num: 0n, limits })
    peers.push(peer)
    return peer
  }
  const portOfPeer = ({ messenger }: TestPeer): number =>
    portOf(expectDefined(messenger.addrs[0], 'an address'))
  afterEach(async () => {
    await Promise.all(peers.map(({ messenger }) => messenger.shutdown()()))
    peers.length = 0
  })

  it('disconnect the peer with the most buffered bytes when all together stall with too many', async () => {
    const mon = await listen({ bufferedBytesMax: 1_000_000, stallTimeoutMs: 100 })
    const whole = messageBytesOf({ ...testMessage('x'), seq: 1n, data: Buffer.alloc(2_000_000) })
    const small = messageBytesOf({ ...testMessage('x'), seq: 1n, data: Buffer.alloc(500_000) })
    const sockets: Socket[] = []
    for (let i = 0; i < 3; i++) sockets.push(await openRawSession(portOfPeer(mon), testAuthClient('crc')))
    // In whatever order these are read, the first holds the most when the limit is reached.
    for (const [i, socket] of sockets.entries())
      socket.write(i === 0 ? whole.subarray(0, 1_150_000) : small.subarray(0, 400_000))
    await until(() => mon.of('ConnectionClosed').length > 0, 'an end')
    const ends = mon.of('ConnectionClosed')
    assert.deepEqual(
      ends.map(({ connection }) => connection),
      [mon.of('ConnectionReady').at(0)?.connection],
    )
    assert.match(ends[0]?.reason ?? '', /all sockets together buffer more than \d+ bytes, this one \d+ bytes/)
    sockets[2]?.write(small.subarray(400_000))
    await until(() => mon.messages().length === 1, 'the message of one that stayed')
    for (const socket of sockets) socket.destroy()
  })

  it('refuse clients when there are too many connections, but never monitors', async () => {
    const mon = await listen({ connectionsMax: 2 })
    for (let i = 0; i < 2; i++) {
      const client = testPeer({ type: 'client' })
      peers.push(client)
      client.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.messenger.addrs })
      await until(() => client.of('ConnectionReady').length === 1, 'a client')
    }
    await assert.rejects(openRawSession(portOfPeer(mon), testAuthClient('crc')), /closed the socket/)
    assert.ok(mon.log.some((line) => line.includes('too many connections')))
    const peer = await listeningPeer({ type: 'mon', num: 1n })
    peers.push(peer)
    const connection = peer.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.messenger.addrs })
    peer.messenger.send(connection, testMessage('hello'))
    await until(() => mon.messages().length === 1, 'a word of the monitor')
  })

  it('disconnect a client that sends a message whose front segment is too long', async () => {
    const mon = await listen()
    const socket = await openRawSession(portOfPeer(mon), testAuthClient('crc'))
    socket.write(messageBytesOf(testMessage(Buffer.alloc(FRONT_BYTES_MAX + 1))))
    await closedByPeer(socket)
    await until(() => mon.of('ConnectionClosed').length === 1, 'the end')
    assert.match(mon.of('ConnectionClosed')[0]?.reason ?? '', /front of 8388609 bytes/)
    assert.equal(mon.messages().length, 0)
  })

  it('allow a large message as soon as the session is open', async () => {
    const mon = await listen({ readyTimeoutMs: 5000 })
    const socket = await openRawSession(portOfPeer(mon), testAuthClient('crc'))
    socket.write(messageBytesOf({ ...testMessage('large'), seq: 1n, data: Buffer.alloc(1_000_000) }))
    await until(() => mon.messages().length === 1, 'the message')
    socket.destroy()
  })
})

describe('BufferLimiter', () => {
  let nowMs: number
  let closed: number[]
  let pump: Pump
  let held: BufferLimiter
  const add = (bytes: number, isBlocked = false): BufferingSocket => {
    const holder = { bytes: () => bytes, isBlocked: () => isBlocked, close: () => closed.push(bytes) }
    held.add(holder, 100)
    return holder
  }
  const closedAt = (ms: number): readonly number[] => {
    nowMs = ms
    add(0)
    return closed
  }
  beforeEach(() => {
    ;[nowMs, closed, pump] = [0, [], new Pump(() => nowMs)]
    held = new BufferLimiter(pump, { bufferedBytesMax: 100, stallTimeoutMs: 1000 })
  })
  afterEach(() => pump.clear())

  it('closes the largest holders after the stall timeout, until the rest fits', () => {
    for (const bytes of [30, 90, 60, 20]) add(bytes)
    assert.deepEqual([held.isFull, closedAt(999)], [true, []])
    assert.deepEqual(closedAt(1000), [90, 60])
  })

  it('closes them at once when twice the limit is exceeded', () => {
    for (const bytes of [150, 51]) add(bytes)
    assert.deepEqual(closed, [150])
  })

  it('restarts the timeout when the largest holder has finished, and while that holder waits for the monitor', () => {
    for (const bytes of [55, 50]) add(bytes)
    held.remove(add(60))
    assert.deepEqual(closedAt(1000), [])
    add(70, true)
    assert.deepEqual(closedAt(9000), [])
  })

  for (const [otherBytes, isSpared] of [
    [50, true],
    [51, false],
  ] as const)
    it(`${isSpared ? 'spares' : 'pauses and closes'} other keys that hold ${otherBytes} % of the limit`, () => {
      for (const bytes of [40, 35, 30]) add(bytes)
      const other = { key: () => 7, bytes: () => otherBytes, close: () => closed.push(otherBytes) }
      held.add(other, 100)
      assert.deepEqual([held.isFullFor(add(0)), held.isFullFor(other)], [true, !isSpared])
      assert.deepEqual(closedAt(1000), isSpared ? [40] : [51, 40])
    })

  it('queries the size of an idle holder only once', () => {
    const sizes = [0, 1000]
    held.add({ bytes: () => sizes.shift() ?? 0, close: (reason) => assert.fail(reason) }, 1)
    for (const bytes of [1, 2]) add(bytes)
    assert.deepEqual(sizes, [1000])
  })
})
