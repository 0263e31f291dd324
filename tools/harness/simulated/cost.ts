/** Counts what the leader of a simulated quorum of three does for one command of its own client. */
import { mock } from 'node:test'
import { Reader } from '#ceph/codec/reader.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { StoreView } from '#ceph/store/view.ts'
import { MESSAGE_FLAGS, messageSegments } from '#io/net/msgr2/message-frame.ts'
import { partsRevision1 } from '#io/net/msgr2/secure.ts'
import { SimulatedQuorum } from './simulated-quorum.ts'

const NOTHING = {
  'frames in': 0,
  'frames out': 0,
  'encryptions and decryptions': 0,
  events: 0,
  decodes: 0,
  'store reads': 0,
  'writes with an fsync': 0,
}
export type Cost = typeof NOTHING

export const COMMANDS = {
  write: (i: number) => ({ prefix: 'config-key set', key: 'k', val: `${i}` }),
  read: () => ({ prefix: 'mon stat', format: 'json' }),
  epoch: (i: number) => ({ prefix: i % 2 === 0 ? 'osd set' : 'osd unset', key: 'noout' }),
}

const ROUNDS = 21

const ciphersOf = (message: RawMessage): number =>
  partsRevision1(0, messageSegments({ _tag: 'MESSAGE', message, ackSeq: 0n, flags: MESSAGE_FLAGS })).length

/** The cost of the median one among commands that follow each other: timers add to some of them. */
export const costOf = (kind: keyof typeof COMMANDS, options: Readonly<Record<string, string>> = {}): Cost => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1, writeMsMax: [0, 0, 0], options })
  for (const { index } of quorum.mons) quorum.start(index)
  quorum.wait(20_000)
  const client = quorum.client(0)
  const decodes = [mock.method(Reader.prototype, 'done')]
  const reads = [mock.method(StoreView.prototype, 'get'), mock.method(StoreView.prototype, 'has')]
  const calls = (spies: readonly { mock: { callCount: () => number } }[]): number =>
    spies.reduce((sum, spy) => sum + spy.mock.callCount(), 0)
  let cost = { ...NOTHING }
  // The meter is read before and after each step.
  let before = { decodes: 0, reads: 0 }
  let after = before
  quorum.meterMs = () => {
    ;[before, after] = [after, { decodes: calls(decodes), reads: calls(reads) }]
    return 0
  }
  quorum.onStep = ({ index }, _state, event) => {
    if (index !== 0) return
    cost.events++
    cost.decodes += after.decodes - before.decodes
    cost['store reads'] += after.reads - before.reads
    if (event._tag !== 'MessageReceived') return
    cost['frames in']++
    cost.decodes++
    cost['encryptions and decryptions'] += ciphersOf(event.raw)
  }
  quorum.onEffect = ({ index }, effect) => {
    if (index === 0 && effect._tag === 'Write' && effect.durable) cost['writes with an fsync']++
    if (index !== 0 || (effect._tag !== 'Send' && effect._tag !== 'SendToMon')) return
    cost['frames out']++
    cost['encryptions and decryptions'] += ciphersOf(encodeMessage(effect.message, effect))
  }
  try {
    const costs = Array.from({ length: ROUNDS }, (_, i) => {
      cost = { ...NOTHING }
      const tid = client.command(COMMANDS[kind](i))
      quorum.until(() => client.replies(tid).length > 0)
      quorum.wait(10)
      return cost
    })
    return costs.sort((a, b) => a.events - b.events)[ROUNDS >> 1] ?? NOTHING
  } finally {
    mock.restoreAll()
  }
}
