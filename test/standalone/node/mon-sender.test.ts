import assert from 'node:assert/strict'
import {
  DEFERRED_MESSAGES_MAX,
  type Send,
  MonSender,
  UNWRITTEN_BYTES_MAX,
} from '../../../src/node/mon-sender.ts'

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
    sender.post(message(1))
    assert.deepEqual(sent, [1])
  })

  it('are limited while the disk hangs, but only probes and pings are dropped', () => {
    const { sender, sent, message } = newSender()
    sender.writeIssued(ordered(1))
    for (let i = 0; i <= DEFERRED_MESSAGES_MAX; i++) sender.post(message(i), { _tag: 'MMonProbe' })
    sender.post(message(-1), { _tag: 'MMonPing' })
    sender.post(message(-2), { _tag: 'MMonElection' })
    sender.writeDone(1)
    assert.deepEqual(sent, [...Array(DEFERRED_MESSAGES_MAX).keys(), -2])
  })

  it('wait for the durable writes requested before them, and for no later ones', () => {
    const { sender, sent, message } = newSender()
    sender.post(message(1))
    sender.writeIssued(ordered(10))
    sender.post(message(2))
    sender.writeIssued(ordered(12))
    sender.post(message(3))
    assert.deepEqual(sent, [1])
    sender.writeDone(10)
    assert.deepEqual(sent, [1, 2])
    sender.writeDone(11)
    assert.deepEqual(sent, [1, 2])
    sender.writeDone(12)
    assert.deepEqual(sent, [1, 2, 3])
    sender.post(message(4))
    assert.deepEqual(sent, [1, 2, 3, 4])
  })

  it('keep their order', () => {
    const { sender, sent, message } = newSender()
    sender.writeIssued(ordered(1))
    for (const port of [1, 2, 3]) sender.post(message(port))
    sender.writeIssued(ordered(2))
    for (const port of [4, 5]) sender.post(message(port))
    sender.writeDone(2)
    assert.deepEqual(sent, [1, 2, 3, 4, 5])
  })

  it('are not held by a write that need not be durable', () => {
    const { sender, sent, message } = newSender()
    sender.writeIssued(ordered(1))
    sender.writeIssued(ordered(2, false))
    sender.post(message(1))
    sender.writeDone(1)
    assert.deepEqual(sent, [1])
  })

  it('wait while too many bytes are unwritten, until the rest is within the limit', () => {
    const { sender, sent, message } = newSender()
    const half = UNWRITTEN_BYTES_MAX / 2
    sender.writeIssued(ordered(1, false, half))
    sender.writeIssued(ordered(2, false, half))
    sender.post(message(1))
    assert.deepEqual(sent, [1])
    sender.writeIssued(ordered(3, false, half))
    sender.writeIssued(ordered(4, false, half))
    sender.post(message(2))
    sender.writeDone(1)
    assert.deepEqual(sent, [1])
    sender.writeDone(2)
    assert.deepEqual(sent, [1, 2])
  })
})
