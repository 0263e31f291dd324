/** A node that is slower than its clients, over real sockets. */
import assert from 'node:assert/strict'
import type { Socket } from 'node:net'
import { portOf } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { TIME_SLICE_MS, UNREAD_BYTES_MAX } from '#io/net/limit.ts'
import {
  listeningPeer,
  testAuthClient,
  testMessage,
  type TestPeer,
  textOfMessage,
  until,
} from './loopback.ts'
import { messageBytesOf, openRawSession } from './raw-session.ts'

const [CLIENTS, MESSAGES] = [100, 80]
const HANDLING_MS = 0.1
const NUMBERS = Array.from({ length: MESSAGES }, (_, i) => `${i}`)

const bytesOf = (data = Buffer.alloc(0)): Buffer =>
  Buffer.concat(NUMBERS.map((text, i) => messageBytesOf({ ...testMessage(text), seq: BigInt(i + 1), data })))

describe('a flood of messages from clients', () => {
  let mon: TestPeer
  let sockets: Socket[]
  let onMessage: (() => void) | undefined

  beforeEach(async () => {
    mon = await listeningPeer({
      type: 'mon',
      num: 0n,
      onEvent: ({ _tag }) => {
        if (_tag === 'MessageReceived') onMessage?.()
        for (const end = performance.now() + HANDLING_MS; performance.now() < end;);
      },
    })
    const port = portOf(mon.messenger.addrs[0]!)
    sockets = []
    for (let i = 0; i < CLIENTS; i++) sockets.push(await openRawSession(port, testAuthClient('crc')))
    await until(() => mon.of('ConnectionReady').length === CLIENTS, 'all sessions')
  })

  afterEach(async () => {
    for (const socket of sockets) socket.destroy()
    await mon.messenger.shutdown()()
  })

  it('does not delay the message of a peer monitor that comes after it', async () => {
    const peer = await listeningPeer({ type: 'mon', num: 1n })
    try {
      const connection = peer.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.messenger.addrs })
      peer.messenger.send(connection, testMessage('hello'))
      await until(() => mon.messages().length === 1, 'the first message')
      const bytes = bytesOf()
      for (const socket of sockets) socket.write(bytes)
      onMessage = () => {
        onMessage = undefined
        peer.messenger.send(connection, testMessage('lease'))
      }
      await until(() => mon.messages().length === CLIENTS * MESSAGES + 2, 'all messages')
      const place = mon.messages().map(textOfMessage).indexOf('lease')
      assert.ok(place < (3 * TIME_SLICE_MS) / HANDLING_MS, `after ${place} messages`)
    } finally {
      await peer.messenger.shutdown()()
    }
  })

  it('arrives complete and in order, also from clients that send much or disconnect at once', async () => {
    const [small, large] = [bytesOf(), bytesOf(Buffer.alloc(UNREAD_BYTES_MAX / 4))]
    for (const [i, socket] of sockets.entries())
      if (i % 10 === 9) socket.resume().end(i % 20 === 9 ? small : large)
      else socket.write(i % 10 === 8 ? large : small)
    const closed = () => mon.of('ConnectionClosed')
    await until(() => mon.messages().length === CLIENTS * MESSAGES, 'all messages')
    await until(() => closed().length === CLIENTS / 10, 'the ends of connections')
    for (const { connection } of mon.of('ConnectionReady'))
      assert.deepEqual(mon.messages(connection).map(textOfMessage), NUMBERS)
    for (const end of closed())
      assert.equal(
        mon.events.findLast((one) => 'connection' in one && one.connection === end.connection),
        end,
      )
  })
})
