/** The legacy protocol on a socket: what the monitor serves, and how it treats hostile or faulty peers. */
import assert from 'node:assert/strict'
import { ALLOW_ALL } from '#ceph/auth/cap/mon-cap.ts'
import { crc32c } from '#ceph/codec/crc32c.ts'
import { entityAddr, portOf, printAddr, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import { MMonCommand } from '#ceph/message/mon-command.ts'
import { tooLargeReply } from '#daemon/net/too-large.ts'
import { FRAME_BYTES_MAX } from '#io/net/limit.ts'
import { encodeBanner, OUR_BANNER } from '#io/net/msgr2/banner.ts'
import type { NetLimits } from '#io/net/net-context.ts'
import { messageFrame } from '#io/net/ready-frame.ts'
import {
  KERNEL_FEATURES,
  legacyBanner,
  legacyConnect,
  LegacySession,
  unitBytes,
  type ConnectFields,
} from './legacy-session.ts'
import { listeningPeer, testMessage, textOfMessage, until, type TestPeer } from './loopback.ts'

const KEEPALIVE2 = { _tag: 'KEEPALIVE2', stamp: { sec: 7, nsec: 8 } } as const

describe('the legacy protocol', () => {
  let mon: TestPeer
  let port: number
  const sessions: LegacySession[] = []

  const listen = async (limits: Partial<NetLimits> = {}): Promise<void> => {
    mon = await listeningPeer({
      type: 'mon',
      num: 2n,
      limits,
      tooLargeReply,
      addrs: [entityAddr('legacy', '127.0.0.1', 0)],
      onEvent: (event, messenger) => {
        if (event._tag !== 'LoginMessageReceived') return
        const text = textOfMessage(event.message)
        messenger.send(event.attempt, testMessage(`heard ${text}`))
        if (text !== 'let me in') return
        messenger.admit(event.attempt, {
          entityName: { type: event.peerType, id: 'x' },
          globalId: 5n,
          globalIdStatus: 'NONE',
          caps: ALLOW_ALL,
        })
      },
    })
    port = portOf(mon.messenger.addrs[0] ?? assert.fail('no address'))
  }
  const open = async (fields: Partial<ConnectFields> = {}): Promise<LegacySession> => {
    const session = await LegacySession.open(port, fields)
    sessions.push(session)
    return session
  }
  const enter = async (): Promise<LegacySession> => {
    const session = await open()
    session.send(testMessage('let me in'))
    await session.next()
    await until(() => mon.of('ConnectionReady').length > 0, 'a connection')
    return session
  }
  const raw = (bytes: Buffer): LegacySession => {
    const session = new LegacySession(port)
    sessions.push(session)
    session.socket.write(bytes)
    return session
  }
  const logged = (reason: RegExp): Promise<void> =>
    until(() => mon.log.some((line) => reason.test(line)), `${String(reason)} in the log`)

  beforeEach(() => listen())
  afterEach(async () => {
    for (const { socket } of sessions.splice(0)) socket.destroy()
    await mon.messenger.shutdown()()
  })

  it('accepts a peer after its login, and numbers messages without a gap', async () => {
    const session = await open()
    session.send(testMessage('who are you'))
    session.send(testMessage('let me in'))
    for (const text of ['heard who are you', 'heard let me in']) {
      const unit = await session.next()
      assert(unit._tag === 'MESSAGE')
      assert.equal(textOfMessage(unit.message), text)
      assert.deepEqual(unit.src, { type: ENTITY_TYPE.mon, num: 2n })
    }
    await until(() => mon.of('ConnectionReady').length === 1, 'a connection')
    const { connection, peer } = mon.of('ConnectionReady')[0] ?? assert.fail('no connection')
    assert.equal(printAddrvec(peer.addrs), 'v1:127.0.0.1:0/4242')
    assert.match(printAddr(peer.socketAddr), /^v1:127\.0\.0\.1:\d+\/0$/)
    assert.deepEqual(
      [peer.lossy, peer.incoming, peer.features],
      [true, true, KERNEL_FEATURES & peer.features],
    )
    session.send({ ...testMessage('more'), data: Buffer.alloc(300_000, 'd') })
    await until(() => mon.messages(connection).length === 1, 'a message')
    mon.messenger.send(connection, { ...testMessage('and back'), data: Buffer.alloc(300_000, 'd') })
    const back = await session.next()
    assert(back._tag === 'MESSAGE')
    assert.deepEqual([back.message.seq, back.message.data.length], [3n, 300_000])
  })

  it('acknowledges keepalives before and after login, and sends none', async () => {
    const session = await open()
    session.socket.write(unitBytes(KEEPALIVE2))
    assert.deepEqual(await session.next(), { ...KEEPALIVE2, _tag: 'KEEPALIVE2_ACK' })
    session.send(testMessage('let me in'))
    await session.next()
    await until(() => mon.of('ConnectionReady').length === 1, 'a connection')
    // This must send nothing: Linux treats a keepalive from a monitor as an error.
    mon.messenger.keepalive(mon.of('ConnectionReady')[0]?.connection ?? 0)
    session.socket.write(unitBytes(KEEPALIVE2))
    assert.deepEqual(await session.next(), { _tag: 'KEEPALIVE2_ACK', stamp: { sec: 6, nsec: 900_000_008 } })
  })

  const REFUSED: readonly (readonly [string, Partial<ConnectFields>, number, RegExp])[] = [
    ['another protocol version', { protocol: 13 }, 10, /protocol version 13, expected 15/],
    ['a monitor', { hostType: ENTITY_TYPE.mon, protocol: 13 }, 11, /monitors must use msgr v2/],
    ['an authorizer', { authorizer: Buffer.alloc(158) }, 11, /peer sent an authorizer/],
    [
      'features of long ago',
      { features: KERNEL_FEATURES & ~(1n << 28n) },
      12,
      /lacks the features 0x10000000/,
    ],
  ]
  for (const [what, fields, tag, reason] of REFUSED)
    it(`refuses ${what} with tag ${tag}, and closes`, async () => {
      const session = raw(Buffer.concat([legacyBanner(), legacyConnect(fields)]))
      assert.equal((await session.reply()).readUInt8(0), tag)
      await session.closed()
      await logged(reason)
    })

  const message = unitBytes(messageFrame({ ...testMessage('hello'), seq: 1n }, 0n))
  const changed = (at: number, value: number): Buffer => {
    const bytes = Buffer.from(message)
    bytes.writeUInt8(value, at < 0 ? bytes.length + at : at)
    return bytes
  }
  // The header has a valid crc, but its lengths do not match the bytes that follow.
  const claims = (...lengths: readonly [front: number, middle: number, data: number]): Buffer => {
    const bytes = Buffer.from(message.subarray(0, 54))
    lengths.forEach((length, i) => bytes.writeUInt32LE(length, 23 + 4 * i))
    bytes.writeUInt32LE(crc32c(0, bytes.subarray(1, 50)), 50)
    return bytes
  }

  const BEFORE_OPEN: readonly (readonly [string, Buffer, RegExp])[] = [
    ['a banner of msgr v2', encodeBanner(OUR_BANNER), /peer speaks msgr v2/],
    ['HTTP', Buffer.from('GET / HTTP/1.1\r\n\r\n'), /not a banner of the legacy protocol/],
    [
      'an authorizer of 4 GiB',
      Buffer.concat([legacyBanner(), legacyConnect({ authorizerBytes: 0xffffffff })]),
      /authorizer of 4294967295 bytes exceeds 4096/,
    ],
    [
      'a connect_seq that has no successor',
      Buffer.concat([legacyBanner(), legacyConnect({ connectSeq: 0xffffffff })]),
      /connect_seq has its maximum value/,
    ],
  ]
  for (const [what, bytes, reason] of BEFORE_OPEN)
    it(`drops ${what}`, async () => {
      await raw(bytes).closed()
      await logged(reason)
    })

  const DROPPED: readonly (readonly [string, Buffer, RegExp])[] = [
    ['a front of almost 4 GiB', claims(0xfffffff0, 0, 0), /message of 4294967280 bytes exceeds/],
    ['lengths whose sum wraps', claims(0xffffffff, 1, 0), /message of 4294967296 bytes exceeds/],
    ['a wrong header', changed(5, 9), /crc of the header/],
    ['a wrong front', changed(55, 9), /crc of the front/],
    ['a wrong crc of the middle', changed(-17, 9), /crc of the middle/],
    ['a wrong crc of the data', changed(-13, 9), /crc of the data/],
    ['an aborted message', changed(-1, 0), /the sender aborted a message/],
  ]
  for (const when of ['before login', 'after it'])
    for (const [what, bytes, reason] of DROPPED)
      it(`drops ${what} ${when}`, async () => {
        const session = await (when === 'before login' ? open() : enter())
        session.socket.write(bytes)
        await session.closed()
        await logged(reason)
      })

  it('accepts a message of 64 KiB before login, but not one byte more', async () => {
    const session = await open()
    session.send(testMessage(Buffer.alloc(65_536, 'x')))
    assert.equal((await session.next())._tag, 'MESSAGE')
    session.send(testMessage(Buffer.alloc(65_537, 'x')))
    await session.closed()
    await logged(/message of 65537 bytes exceeds 65536/)
  })

  it('replies to a command above the limit with EFBIG, and reads the next one at the limit', async () => {
    const session = await enter()
    for (const [i, bytes] of [FRAME_BYTES_MAX + 1, FRAME_BYTES_MAX].entries())
      session.send({
        ...testMessage(''),
        type: MMonCommand.type,
        tid: BigInt(i + 1),
        data: Buffer.alloc(bytes),
      })
    assert.equal((await session.message('MMonCommandAck')).result, -ERRNO.EFBIG)
    await until(() => mon.messages().length > 0, 'the second command')
    assert.deepEqual(
      mon.messages().map(({ tid, data }) => [tid, data.length]),
      [[2n, FRAME_BYTES_MAX]],
    )
    await logged(/^a message is too large/)
  })

  it('accepts five tags, and drops a peer that sends any other', async () => {
    const bodies = new Map([
      [7, message.subarray(1)],
      [8, Buffer.alloc(8)],
      [9, Buffer.alloc(0)],
      [14, Buffer.alloc(8)],
      [15, Buffer.alloc(8)],
    ])
    for (const tag of [...Array(20).keys(), 255]) {
      const session = await open()
      session.socket.write(Buffer.concat([Buffer.from([tag]), bodies.get(tag) ?? Buffer.alloc(100)]))
      if (!bodies.has(tag)) {
        await session.closed()
        await logged(new RegExp(`unknown tag ${tag}"`))
        continue
      }
      session.socket.write(unitBytes(KEEPALIVE2))
      while ((await session.next())._tag !== 'KEEPALIVE2_ACK');
    }
  })

  it('discards messages that it has already received, and accepts those after a gap', async () => {
    const session = await enter()
    session.send(testMessage('first'), 5n)
    session.send(testMessage('old'), 5n)
    session.send(testMessage('older'), 1n)
    session.send(testMessage('behind a gap'), 900n)
    session.socket.write(unitBytes(KEEPALIVE2))
    assert.equal((await session.next())._tag, 'KEEPALIVE2_ACK')
    assert.deepEqual(mon.messages().map(textOfMessage), ['first', 'behind a gap'])
  })

  it('aborts a login that takes too many messages', async () => {
    const session = await open()
    for (let i = 0; i < 17; i++) session.send(testMessage(String(i)))
    await session.closed()
    await logged(/too many messages before login/)
    assert.equal(mon.of('LoginMessageReceived').length, 16)
    await until(() => mon.of('AuthAttemptClosed').length === 1, 'the end of the attempt')
  })

  it('drops silent peers, and the oldest handshake when there are too many', async () => {
    await mon.messenger.shutdown()()
    await listen({ readyTimeoutMs: 300, handshakesMax: 2 })
    const first = raw(legacyBanner())
    const others = [await open(), await open()]
    await first.closed()
    await logged(/too many handshakes/)
    await Promise.all(others.map((session) => session.closed()))
    await logged(/login timed out/)
  })
})
