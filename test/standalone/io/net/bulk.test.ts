/** Large frames for many peers at once: a map after a power failure. */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import type { Socket } from 'node:net'
import { expectDefined } from '#base/assert.ts'
import { portOf } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { BLOCKED_SOCKETS_MAX } from '#io/net/limit.ts'
import type { NetLimits } from '#io/net/net-context.ts'
import {
  listeningPeer,
  type Mode,
  testAuthClient,
  testMessage,
  testPeer,
  type TestPeer,
  until,
} from './loopback.ts'
import { openRawSession } from './raw-session.ts'

/** More than the system buffers for a socket. */
const MAP = { ...testMessage(''), front: randomBytes(7_000_000) }

for (const mode of ['crc', 'secure'] satisfies readonly Mode[])
  describe(`large frames in mode ${mode}`, () => {
    const peers: TestPeer[] = []
    const sockets: Socket[] = []
    afterEach(async () => {
      for (const socket of sockets.splice(0)) socket.destroy()
      await Promise.all(peers.splice(0).map(({ messenger }) => messenger.shutdown()()))
    })

    const listen = async (limits: Partial<NetLimits> = {}): Promise<TestPeer> => {
      const mon = await listeningPeer({ type: 'mon', num: 0n, mode, limits })
      peers.push(mon)
      return mon
    }
    const newest = (mon: TestPeer): number =>
      expectDefined(mon.of('ConnectionReady').at(-1), 'a peer').connection
    const reader = async (mon: TestPeer): Promise<readonly [TestPeer, number]> => {
      const client = testPeer({ type: 'client', mode })
      peers.push(client)
      client.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.messenger.addrs })
      await until(() => client.of('ConnectionReady').length === 1, 'the connection')
      return [client, newest(mon)]
    }
    const deaf = async (mon: TestPeer, count: number): Promise<readonly number[]> => {
      const port = portOf(expectDefined(mon.messenger.addrs[0], 'an address'))
      const before = mon.of('ConnectionReady').length
      for (let i = 0; i < count; i++) sockets.push(await openRawSession(port, testAuthClient(mode)))
      await until(() => mon.of('ConnectionReady').length === before + count, 'all sessions')
      return mon
        .of('ConnectionReady')
        .slice(before)
        .map(({ connection }) => connection)
    }

    it('keep their order with small ones, also when the connection is closed after them', async () => {
      const mon = await listen()
      const [client, connection] = await reader(mon)
      const sent = [testMessage('a'), MAP, testMessage('b'), MAP, testMessage('c')]
      for (const message of sent) mon.messenger.send(connection, message)
      mon.messenger.close(connection, 'done')
      await until(() => client.of('ConnectionClosed').length === 1, 'the end')
      assert.deepEqual(
        client.messages().map(({ front }, i) => front.equals(expectDefined(sent[i], 'a message').front)),
        sent.map(() => true),
      )
    })

    it('count once towards the limit of all sockets, however many peers wait for them', async () => {
      const mon = await listen({ bufferedBytesMax: 2 * MAP.front.length, stallTimeoutMs: 0 })
      const slow = await deaf(mon, 20)
      const [client, connection] = await reader(mon)
      for (const each of [...slow, connection]) mon.messenger.send(each, MAP)
      await until(() => client.messages().length === 1, 'the map', 50_000)
      assert.deepEqual(mon.of('ConnectionClosed'), [])
    })

    it('count separately when they differ', async () => {
      const mon = await listen({ bufferedBytesMax: 2 * MAP.front.length, stallTimeoutMs: 0 })
      for (const each of await deaf(mon, 4))
        mon.messenger.send(each, { ...MAP, front: Buffer.from(MAP.front) })
      await until(() => mon.of('ConnectionClosed').length > 0, 'an end')
      assert.match(mon.of('ConnectionClosed')[0]?.reason ?? '', /all sockets together/)
    })

    it('reach a peer that reads, even if it is queued behind many that do not', async () => {
      const mon = await listen()
      const slow = await deaf(mon, BLOCKED_SOCKETS_MAX + 2)
      const [client, connection] = await reader(mon)
      for (const each of [...slow, connection]) mon.messenger.send(each, MAP)
      await until(() => client.messages().length === 1, 'the map', 50_000)
    })
  })
