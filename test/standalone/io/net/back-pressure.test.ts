/** Overload pauses clients and does not close them, over real sockets. */
import assert from 'node:assert/strict'
import type { Socket } from 'node:net'
import { portOf } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { READ_AHEAD_MAX, TIME_SLICE_MS } from '#io/net/limit.ts'
import {
  listeningPeer,
  testAuthClient,
  testMessage,
  type TestPeer,
  type TestPeerOptions,
  textOfMessage,
  until,
} from './loopback.ts'
import { messageBytesOf, openRawSession } from './raw-session.ts'

const MB = 1_000_000

const replyWithMB: TestPeerOptions['onEvent'] = (event, messenger) => {
  if (event._tag === 'MessageReceived' && textOfMessage(event.message) === 'request')
    messenger.send(event.connection, testMessage(Buffer.alloc(MB)))
}

describe('back pressure', () => {
  const peers: TestPeer[] = []
  const sockets: Socket[] = []
  let mon: TestPeer

  const listen = async (clients: number, options: Partial<TestPeerOptions>, type?: number): Promise<void> => {
    const limits = { stallTimeoutMs: Infinity, ...options.limits }
    peers.push((mon = await listeningPeer({ type: 'mon', num: 0n, ...options, limits })))
    for (let i = 0; i < clients; i++)
      sockets.push(
        await openRawSession(portOf(mon.messenger.addrs[0]!), testAuthClient('crc'), undefined, type),
      )
  }
  const sendFromEach = (count: number, data = Buffer.alloc(0)): void => {
    for (const socket of sockets)
      for (let i = 1; i <= count; i++)
        socket.write(messageBytesOf({ ...testMessage('request'), seq: BigInt(i), data }))
  }
  const countOf = (text: string): number => mon.messages().filter((one) => textOfMessage(one) === text).length
  /** Takes many iterations of the event loop, in which clients would be read too. */
  const hearFrom = async (type: keyof typeof ENTITY_TYPE): Promise<void> => {
    const peer = await listeningPeer({ type, num: 1n })
    peers.push(peer)
    const connection = peer.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.messenger.addrs })
    for (let i = 1; i <= 10; i++) {
      peer.messenger.send(connection, testMessage(type))
      await until(() => countOf(type) === i, `a message of the ${type}`)
    }
  }
  const assertAllArrive = async (count: number): Promise<void> => {
    await until(
      () => countOf('request') === count || mon.of('ConnectionClosed').length > 0,
      'all requests',
      50_000,
    )
    assert.deepEqual(mon.of('ConnectionClosed'), [])
  }

  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy()
    for (const { messenger } of peers.splice(0)) await messenger.shutdown()()
  })

  it('stops at exactly the message that the node cannot accept, and never for a peer monitor', async () => {
    let countMax = 3
    await listen(1, { mustWait: () => countOf('request') >= countMax })
    sendFromEach(400, Buffer.alloc(MB / 10))
    await hearFrom('mon')
    await until(() => countOf('request') >= countMax, 'the first requests')
    assert.equal(countOf('request'), countMax)
    assert.ok(sockets[0]!.writableLength > 0, 'the rest stays with the client')
    countMax = Infinity
    await assertAllArrive(400)
  })

  it('acknowledges the keepalives of a paused client, and delivers its requests later in their order', async () => {
    let isPaused = true
    await listen(0, { mustWait: () => isPaused })
    const client = await listeningPeer({ type: 'osd', num: 1n })
    peers.push(client)
    const connection = client.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.messenger.addrs })
    const texts = Array.from({ length: READ_AHEAD_MAX - 1 }, (_, i) => `request ${i}`)
    for (const text of texts) client.messenger.send(connection, testMessage(text))
    await until(() => client.of('ConnectionReady').length === 1, 'the session')
    for (let i = 1; i <= 3; i++) {
      const lastReceivedMs = client.messenger.lastReceivedMs(connection)
      client.messenger.keepalive(connection)
      await until(() => mon.of('KeepaliveReceived').length === i, 'the keepalive')
      await until(() => client.messenger.lastReceivedMs(connection) !== lastReceivedMs, 'its reply')
    }
    assert.deepEqual(mon.messages(), [])
    isPaused = false
    await until(() => mon.messages().length === texts.length, 'the requests')
    assert.deepEqual(mon.messages().map(textOfMessage), texts)
  })

  it('reads a beacon before it has polled all paused clients', async () => {
    const CLIENTS = 30
    const paused = new Set<number>()
    let onPoll = (): void => undefined
    await listen(CLIENTS, {
      mustWait: (connection) => {
        if (paused.has(connection)) onPoll()
        return paused.has(connection)
      },
    })
    await until(() => mon.of('ConnectionReady').length === CLIENTS, 'all sessions')
    for (const { connection } of mon.of('ConnectionReady')) paused.add(connection)
    sendFromEach(1)
    await hearFrom('mgr')
    const manager = peers.at(-1)!
    let polls = 0
    onPoll = () => {
      if (countOf('beacon') > 0) return
      if (polls++ === 0)
        manager.messenger.send(manager.of('ConnectionReady')[0]!.connection, testMessage('beacon'))
      // Each poll ends the time slice, as the maps that are sent between polls do.
      for (const end = performance.now() + TIME_SLICE_MS; performance.now() <= end;);
    }
    await until(() => countOf('beacon') === 1, 'the beacon')
    assert.ok(polls < CLIENTS / 2, `after ${polls} polls`)
  })

  it('notices that a paused client has disconnected, and drops its requests', async () => {
    await listen(1, { mustWait: () => true })
    sendFromEach(2)
    sockets[0]!.end()
    await until(() => mon.of('ConnectionClosed').length === 1, 'the end')
    assert.equal(countOf('request'), 0)
  })

  for (const limit of ['unsentBytesMax', 'bufferedBytesMax'])
    it(`pauses clients at ${limit} until they read their replies, and serves daemons meanwhile`, async () => {
      await listen(2, {
        limits: { [limit]: 20 * MB },
        onEvent: replyWithMB,
      })
      sendFromEach(60)
      await hearFrom('osd')
      assert.ok(countOf('request') < 60, `${countOf('request')} replies were made`)
      for (const socket of sockets) socket.resume()
      await assertAllArrive(120)
    })

  it('pauses OSDs until they read their maps, and serves clients and managers meanwhile', async () => {
    const limits = { bufferedBytesMax: 20 * MB, stallTimeoutMs: 0, osdStallTimeoutMs: Infinity }
    await listen(2, { limits, onEvent: replyWithMB }, ENTITY_TYPE.osd)
    sendFromEach(60)
    await until(() => countOf('request') > 20, 'the limit')
    await hearFrom('client')
    await hearFrom('mgr')
    assert.ok(countOf('request') < 60, `${countOf('request')} replies were made`)
    for (const socket of sockets) socket.resume()
    await assertAllArrive(120)
  })

  for (const [who, options] of Object.entries({
    'OSDs that read nothing': { limits: { osdStallTimeoutMs: 0 } },
    'clients that claim to be OSDs': {
      limits: { stallTimeoutMs: 0, osdStallTimeoutMs: Infinity },
      identity: ENTITY_TYPE.client,
    },
  }))
    it(`closes ${who} at the limit, so that OSDs are served`, async () => {
      const limits = { bufferedBytesMax: 10 * MB, ...options.limits }
      await listen(2, { ...options, limits, onEvent: replyWithMB }, ENTITY_TYPE.osd)
      sendFromEach(60)
      await until(() => mon.of('ConnectionClosed').length === 2, 'the ends', 50_000)
      for (const { reason } of mon.of('ConnectionClosed')) assert.match(reason, /all sockets together/)
      await hearFrom('osd')
    })

  describe('while one key fills the buffers', () => {
    const limits = { bufferedBytesMax: 8 * MB }
    const found = { entityName: { type: ENTITY_TYPE.client, id: '' } }
    beforeEach(() => {
      found.entityName = { ...found.entityName, id: 'weak' }
    })
    const logInAsAdmin = (): void => {
      found.entityName = { ...found.entityName, id: 'admin' }
    }

    it('with replies, another key is served, and the first loses nothing once it reads', async () => {
      await listen(8, { limits, found, onEvent: replyWithMB })
      sendFromEach(20)
      await until(() => countOf('request') > 8, 'the limit')
      logInAsAdmin()
      await hearFrom('client')
      assert.ok(countOf('request') < 120, `${countOf('request')} replies were made`)
      for (const socket of sockets) socket.resume()
      await assertAllArrive(160)
    })

    it('with incomplete frames, the large frame of another key is read', async () => {
      await listen(1, { limits, found })
      const frame = messageBytesOf({ ...testMessage('request'), seq: 1n, data: Buffer.alloc(20 * MB) })
      // This is above the limit, and below twice the limit, at which the socket would be closed.
      await new Promise((resolve) => sockets[0]!.write(frame.subarray(0, 15.5 * MB), resolve))
      await hearFrom('osd')
      logInAsAdmin()
      const admin = await openRawSession(portOf(mon.messenger.addrs[0]!), testAuthClient('crc'))
      sockets.push(admin)
      admin.write(messageBytesOf({ ...testMessage('request'), seq: 1n, data: Buffer.alloc(2 * MB) }))
      await assertAllArrive(1)
    })
  })

  it('reads large frames one after the other when they do not fit together', async () => {
    await listen(8, { limits: { bufferedBytesMax: 8 * MB } })
    sendFromEach(2, Buffer.alloc(5 * MB))
    await assertAllArrive(16)
  })
})
