/** The memory that clients' connections take, over real sockets. */
import assert from 'node:assert/strict'
import { ENTITY_TYPE } from '../../../src/codec/type/entity-name.ts'
import { clientThrottle } from '../../../src/net/throttle.ts'
import { liveBytes } from '../../../tools/harness/live-bytes.ts'
import {
  listeningPeer,
  testMessage,
  testPeer,
  type TestPeer,
  type TestPeerOptions,
  until,
} from '../../unit/net/loopback.ts'

describe('the memory of connections', () => {
  const { poolSize } = Buffer
  let peers: TestPeer[] = []

  const connect = async (mon: TestPeer, options: TestPeerOptions) => {
    const { messenger, events } = peers[peers.push(testPeer(options)) - 1]!
    const connection = messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.messenger.addrs })
    const send = (text: string): void => messenger.send(connection, testMessage(text))
    send('first')
    await until(() => mon.messages().length === 1, 'the first message')
    for (const list of [events, mon.events]) list.length = 0
    return send
  }

  afterEach(async () => {
    Buffer.poolSize = poolSize
    for (const { messenger } of peers) await messenger.shutdown()()
    peers = []
  })

  for (const mode of ['crc', 'secure'] as const)
    it(`in ${mode} mode, a connection keeps nothing of the buffer pool of its handshake`, async () => {
      const [COUNT, POOL_BYTES] = [30, 1 << 20]
      const mon = await listeningPeer({ type: 'mon', num: 0n, mode })
      peers.push(mon)
      Buffer.poolSize = POOL_BYTES
      const before = await liveBytes()
      for (let i = 0; i < COUNT; i++) {
        // Other traffic uses up the pool.
        for (let part = 0; part < 4; part++) Buffer.allocUnsafe(POOL_BYTES / 4)
        await connect(mon, { type: 'client', mode })
      }
      const each = ((await liveBytes()) - before) / COUNT
      assert.ok(each < POOL_BYTES / 4, `${each} bytes for each`)
    })

  it('a throttled client is not read, and a daemon is', async () => {
    const mon = await listeningPeer({ type: 'mon', num: 0n, throttle: () => 3_600_000 })
    peers.push(mon)
    const [client, osd] = [await connect(mon, { type: 'client' }), await connect(mon, { type: 'osd' })]
    client('of the client')
    for (let count = 1; count <= 10; count++) {
      osd('of the OSD')
      await until(() => mon.messages().length >= count, 'a message')
    }
    assert.deepEqual([...new Set(mon.messages().map(({ front }) => front.toString()))], ['of the OSD'])
  })

  it('throttled clients share 1 MB/s, and none is paused for more than 2 s', () => {
    let [isOn, nowMs] = [false, 0]
    const throttle = clientThrottle(
      () => isOn,
      () => nowMs,
    )
    assert.equal(throttle(1e9), 0)
    isOn = true
    assert.deepEqual([60_000, 60_000, 1, 1e9].map(throttle), [60, 120, 122, 2000])
    nowMs = 2000
    assert.equal(throttle(1), 2)
  })
})
