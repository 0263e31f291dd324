import assert from 'node:assert/strict'
import { encodePeerMessage } from '#ceph/codec/type/peer-message.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import type { Message } from '#ceph/message/message.ts'
import { MON_PING_OP } from '#ceph/message/mon-ping.ts'
import { DEFERRED_PROBES_MAX, type Send, MonSender, UNWRITTEN_BYTES_MAX } from '#daemon/net/mon-sender.ts'

const PING: Message = { _tag: 'MMonPing', op: MON_PING_OP.PING, stamp: UTIME_ZERO, tracker: Buffer.alloc(0) }
const OTHER: Message = { _tag: 'MMonMap', monmapBytes: Buffer.alloc(0) }

const ordered = (write: number, durable = true, bytes = 100) => ({
  write,
  durable,
  transaction: { bytes: BigInt(bytes) },
})

const newSender = (): {
  readonly sender: MonSender
  readonly sent: number[]
  readonly message: (n: number) => Send
} => {
  const sent: number[] = []
  return { sender: new MonSender(), sent, message: (n) => () => void sent.push(n) }
}

describe('messages to peer monitors', () => {
  it('are sent at once when no durable write is pending', () => {
    const { sender, sent, message } = newSender()
    sender.post(message(1), OTHER)
    assert.deepEqual(sent, [1])
  })

  it('are limited while the disk hangs, but only probes and pings are dropped', () => {
    const { sender, sent, message } = newSender()
    sender.writeIssued(ordered(1))
    for (let i = 0; i <= DEFERRED_PROBES_MAX; i++) sender.post(message(i), PING)
    sender.post(message(-1), { ...PING, padding: encodePeerMessage({ _tag: 'Abandoned', tids: [1] }) })
    sender.post(message(-2), OTHER)
    sender.writeDone(1)
    sender.writeIssued(ordered(2))
    sender.post(message(-3), PING)
    sender.writeDone(2)
    assert.deepEqual(sent, [...Array(DEFERRED_PROBES_MAX).keys(), -1, -2, -3])
  })

  it('do not displace a ping, however many clients have caused', () => {
    const { sender, sent, message } = newSender()
    sender.writeIssued(ordered(1))
    for (let i = 0; i < 2 * DEFERRED_PROBES_MAX; i++) sender.post(message(i), OTHER)
    sender.post(message(-1), PING)
    sender.writeDone(1)
    assert.equal(sent.at(-1), -1)
  })

  it('wait for the durable writes requested before them, and for no later ones', () => {
    const { sender, sent, message } = newSender()
    sender.post(message(1), OTHER)
    sender.writeIssued(ordered(10))
    sender.post(message(2), OTHER)
    sender.writeIssued(ordered(12))
    sender.post(message(3), OTHER)
    assert.deepEqual(sent, [1])
    sender.writeDone(10)
    assert.deepEqual(sent, [1, 2])
    sender.writeDone(11)
    assert.deepEqual(sent, [1, 2])
    sender.writeDone(12)
    assert.deepEqual(sent, [1, 2, 3])
    sender.post(message(4), OTHER)
    assert.deepEqual(sent, [1, 2, 3, 4])
  })

  it('keep their order', () => {
    const { sender, sent, message } = newSender()
    sender.writeIssued(ordered(1))
    for (const port of [1, 2, 3]) sender.post(message(port), OTHER)
    sender.writeIssued(ordered(2))
    for (const port of [4, 5]) sender.post(message(port), OTHER)
    sender.writeDone(2)
    assert.deepEqual(sent, [1, 2, 3, 4, 5])
  })

  it('are not held by a write that need not be durable', () => {
    const { sender, sent, message } = newSender()
    sender.writeIssued(ordered(1))
    sender.writeIssued(ordered(2, false))
    sender.post(message(1), OTHER)
    sender.writeDone(1)
    assert.deepEqual(sent, [1])
  })

  it('wait while too many bytes are unwritten, until the rest is within the limit', () => {
    const { sender, sent, message } = newSender()
    const half = UNWRITTEN_BYTES_MAX / 2
    sender.writeIssued(ordered(1, false, half))
    sender.writeIssued(ordered(2, false, half))
    sender.post(message(1), OTHER)
    assert.deepEqual(sent, [1])
    sender.writeIssued(ordered(3, false, half))
    sender.writeIssued(ordered(4, false, half))
    sender.post(message(2), OTHER)
    sender.writeDone(1)
    assert.deepEqual(sent, [1])
    sender.writeDone(2)
    assert.deepEqual(sent, [1, 2])
  })
})
