import assert from 'node:assert/strict'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const CLIENTS = 1200
/** WORK_MAX in src/monitor/core/turn.ts, and some messages that concern no client. */
const SENT_MAX = 1010

const SETTLE_MS = 3000

describe('a commit that concerns a thousand clients', () => {
  it('reaches all of them, in order, in steps that each send to a limited number', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 5, options: {} })
    quorum.start(0)
    quorum.until(() => quorum.isQuorum(0) && quorum.mon(0).state.services.osdmap.map.epoch > 0)
    const clients = Array.from({ length: CLIENTS }, () => quorum.client(0))
    for (const client of clients) client.subscribe('osdmap', 0n)
    quorum.wait(SETTLE_MS)

    let sent = 0
    let most = 0
    quorum.onStep = () => {
      sent = 0
    }
    quorum.onEffect = (_, { _tag }) => {
      if (_tag === 'Send') most = Math.max(most, ++sent)
    }
    const writes = clients.map((client, i) => client.setKey(`k${i}`, 'v'))
    // The second commit comes while the first is still being sent.
    for (const prefix of ['osd set', 'osd unset']) quorum.ask(0, { prefix, key: 'noout' })
    const { epoch } = quorum.mon(0).state.services.osdmap.map
    quorum.wait(SETTLE_MS)
    for (const [i, client] of clients.entries()) {
      assert.equal(client.replies(writes[i] ?? 0n).length, 1)
      const epochs = client
        .all('MOSDMap')
        .flatMap(({ fulls, incrementals }) => [...fulls.keys(), ...incrementals.keys()])
      assert.ok(epochs.length >= 2 && epochs.at(-1) === epoch, `${epochs.join()} instead of ${epoch}`)
      assert.deepEqual(
        epochs,
        Array.from({ length: epochs.length }, (_, at) => epoch - epochs.length + 1 + at),
      )
    }
    assert.ok(most > 1 && most <= SENT_MAX, `${most} messages in one step`)
  })
})
