import assert from 'node:assert/strict'
import { encodeMessage } from '#ceph/message/message.ts'
import { MON_PING_OP, type MMonPing } from '#ceph/message/mon-ping.ts'
import { linkTo } from '#monitor/detection/peer/access.ts'
import { step } from '#monitor/step.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

/** Gives mon.a a heartbeat of mon.b with other fields. Returns whether it has recorded that, and whether it has replied as to a ping. */
const receive = (fields: object): readonly boolean[] => {
  const quorum = new SimulatedQuorum({ size: 2, seed: 1 })
  const heartbeats: MMonPing[] = []
  quorum.watchers.push({
    sent: ({ index }, message) => {
      if (index === 1 && message._tag === 'MMonPing' && message.padding?.includes('Heartbeat') === true)
        heartbeats.push(message)
    },
  })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1))
  const mon = quorum.mon(0)
  const last = heartbeats.at(-1) ?? assert.fail('no heartbeat')
  const json = { ...linkTo(mon.state, 1).heartbeat, syncMs: 77, ...fields }
  const message = { ...last, padding: Buffer.from(JSON.stringify(json)) }
  const [state, effects] = step(mon.state, {
    _tag: 'MessageReceived',
    connection: mon.peers.get(1) ?? assert.fail('no connection'),
    message,
    raw: encodeMessage(message, { tid: 0n }),
    ...quorum.stampOf(mon),
  })
  return [
    linkTo(state, 1).heartbeat?.syncMs === 77,
    effects.some(
      (one) =>
        one._tag === 'Send' && one.message._tag === 'MMonPing' && one.message.op === MON_PING_OP.PING_REPLY,
    ),
  ]
}

describe('a heartbeat', () => {
  it('of this cluster and version is recorded', () => assert.deepEqual(receive({}), [true, false]))

  it('of another cluster is ignored', () =>
    assert.deepEqual(receive({ fsid: '00000000-0000-4000-8000-00000000ffff' }), [false, false]))

  for (const protocol of [undefined, 3])
    it(`with the protocol version ${protocol} gets the reply to a ping, which turns its sender's pre-vote off`, () =>
      assert.deepEqual(receive({ protocol }), [false, true]))
})
