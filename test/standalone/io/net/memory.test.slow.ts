/** The memory that clients' connections take, over real sockets. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { portOf } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { KERNEL_UNSENT_BYTES_MAX } from '#io/net/limit.ts'
import { clientThrottle } from '#io/net/throttle.ts'
import { limitSendQueue } from '#io/os/tcp-socket.ts'
import { liveBytes } from '#tools/harness/live-bytes.ts'
import {
  listeningPeer,
  testAuthClient,
  testMessage,
  testPeer,
  type TestPeer,
  type TestPeerOptions,
  until,
} from './loopback.ts'
import { openRawSession } from './raw-session.ts'

/** The bytes that the kernel holds for a peer that has closed its window. Source: Linux Documentation/networking/proc_net_tcp.rst. */
const stalledBytes = (from: number, to: number): number | undefined => {
  const hex = (port: number): string => port.toString(16).padStart(4, '0')
  const row = new RegExp(`:${hex(from)} \\w+:${hex(to)} 01 (\\w+):\\w+ 04:`, 'i')
  const queued = row.exec(readFileSync('/proc/net/tcp', 'utf8'))?.[1]
  return queued === undefined ? undefined : Number.parseInt(queued, 16)
}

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

  it('the kernel queues little of a map for a peer that does not read, which still gets all of it', async function () {
    if (process.platform !== 'linux') this.skip()
    const mon = await listeningPeer({ type: 'mon', num: 0n, limitSendQueue })
    peers.push(mon)
    const port = portOf(mon.messenger.addrs[0]!)
    const socket = await openRawSession(port, testAuthClient('crc'))
    try {
      await until(() => mon.of('ConnectionReady').length === 1, 'the session')
      const map = Buffer.alloc(40 << 20)
      mon.messenger.send(mon.of('ConnectionReady')[0]!.connection, testMessage(map))
      let queued: number | undefined
      await until(() => (queued = stalledBytes(port, socket.localPort!)) !== undefined, 'a closed window')
      assert.ok(queued! <= 3 * KERNEL_UNSENT_BYTES_MAX, `${queued} bytes`)
      socket.resume()
      await until(() => socket.bytesRead > map.length, 'the map')
    } finally {
      socket.destroy()
    }
  })

  it('the socket of a throttled client is not read, but that of a daemon is', async () => {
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
