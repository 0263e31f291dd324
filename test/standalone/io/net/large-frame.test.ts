import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { crc32c } from '#ceph/codec/crc32c.ts'
import { portOf } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import { decodeMessage } from '#ceph/message/message.ts'
import { MMonCommand } from '#ceph/message/mon-command.ts'
import { MMonMgrReport } from '#ceph/message/mon-mgr-report.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { tooLargeReply } from '#daemon/net/too-large.ts'
import { FRAME_BYTES_MAX, FRONT_BYTES_MAX, MON_FRAME_BYTES_MAX } from '#io/net/limit.ts'
import { PREAMBLE_BYTES } from '#io/net/msgr2/preamble.ts'
import {
  listeningPeer,
  testAuthClient,
  testMessage,
  testPeer,
  type TestPeer,
  type TestPeerOptions,
  until,
} from './loopback.ts'
import { closedByPeer, messageBytesOf, openRawSession } from './raw-session.ts'

const withData = (bytes: number): RawMessage => ({ ...testMessage('x'), data: Buffer.alloc(bytes) })

/** The preamble of a message with `bytes` of data. */
const announcing = (bytes: number): Buffer => {
  const preamble = messageBytesOf(withData(1)).subarray(0, PREAMBLE_BYTES)
  preamble.writeUInt32LE(bytes, 20)
  preamble.writeUInt32LE(crc32c(0, preamble.subarray(0, 28)), 28)
  return preamble
}

describe('a large frame', () => {
  const peers: TestPeer[] = []
  const listen = async (options: Partial<TestPeerOptions> = {}): Promise<TestPeer> => {
    const peer = await listeningPeer({ type: 'mon', num: BigInt(peers.length), ...options })
    peers.push(peer)
    return peer
  }
  const portOfPeer = ({ messenger }: TestPeer): number =>
    portOf(expectDefined(messenger.addrs[0], 'an address'))
  afterEach(() => Promise.all(peers.splice(0).map(({ messenger }) => messenger.shutdown()())))

  it("of a monitor is accepted beyond a client's limit", async () => {
    const [from, to] = [await listen(), await listen()]
    const connection = from.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: to.messenger.addrs })
    from.messenger.send(connection, withData(FRAME_BYTES_MAX + 1))
    await until(() => to.messages().length + to.of('PeerLost').length > 0, 'the message')
    assert.equal(to.messages()[0]?.data.length, FRAME_BYTES_MAX + 1)
  })

  it('is read if it is the report of a manager, whose health details may be of any length', async () => {
    const [mon, manager] = [await listen({}), testPeer({ type: 'mgr' })]
    peers.push(manager)
    const connection = manager.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.messenger.addrs })
    manager.messenger.send(connection, {
      ...testMessage(Buffer.alloc(FRONT_BYTES_MAX + 1)),
      type: MMonMgrReport.type,
    })
    await until(() => mon.messages().length + mon.of('ConnectionClosed').length > 0, 'the report')
    assert.equal(mon.messages().length, 1)
  })

  for (const mode of ['crc', 'secure'] as const)
    it(`with a command gets EFBIG and a line in the log, and the client's next message is read, ${mode}`, async () => {
      const [mon, client] = [await listen({ mode, tooLargeReply }), testPeer({ type: 'client', mode })]
      peers.push(client)
      const connection = client.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.messenger.addrs })
      const messages = [
        withData(FRAME_BYTES_MAX),
        testMessage(Buffer.alloc(FRONT_BYTES_MAX + 1)),
        testMessage(Buffer.alloc(FRONT_BYTES_MAX)),
      ]
      for (const [i, message] of messages.entries())
        client.messenger.send(connection, { ...message, type: MMonCommand.type, tid: BigInt(i + 1) })
      const isDone = (): boolean => mon.messages().length === 1 && client.messages().length === 2
      await until(() => isDone() || client.of('ConnectionClosed').length > 0, 'the replies')
      const results = client.messages().map((raw) => {
        const reply = decodeMessage(raw)
        return [raw.tid, E.isRight(reply) && reply.right._tag === 'MMonCommandAck' && reply.right.result]
      })
      assert.deepEqual(results, [
        [1n, -ERRNO.EFBIG],
        [2n, -ERRNO.EFBIG],
      ])
      assert.equal(mon.messages()[0]?.tid, 3n)
      assert.equal(mon.log.filter((line) => line.startsWith('a message is too large')).length, 2)
    })

  it('of a monitor ends its session when it can never be accepted, so that it is not sent again', async () => {
    const mon = await listen()
    const socket = await openRawSession(portOfPeer(mon), testAuthClient('crc'), 10_000, ENTITY_TYPE.mon)
    socket.write(announcing(MON_FRAME_BYTES_MAX))
    await closedByPeer(socket)
    await until(() => mon.of('ConnectionClosed').length + mon.of('PeerLost').length > 0, 'the end')
    assert.equal(mon.of('ConnectionClosed').length, 1)
    assert.match(mon.log.join('\n'), /session with a monitor is reset "frame of \d+ bytes exceeds/)
  })
})
