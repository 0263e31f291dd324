import assert from 'node:assert/strict'
import { encodeMessage } from '#ceph/message/message.ts'
import type { MMonPing } from '#ceph/message/mon-ping.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

/** As JSON, in which 1e999 is read as Infinity. */
const ODD_NUMBERS = ['-1', '0', '1', '2', '0.5', '99', '1e300', '1e999', '-1e999']

describe('heartbeats with odd values', () => {
  it('violate no invariant of a leader, a peon or a monitor that is left out', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    const { random } = quorum
    const lastHeartbeats = new Map<number, MMonPing>()
    quorum.watchers.push({
      sent: ({ index }, message) => {
        if (message._tag === 'MMonPing' && message.padding?.includes('Heartbeat') === true)
          lastHeartbeats.set(index, message)
      },
    })
    const distort = (json: string): string =>
      json
        .replace(/(?<=[:,[])[\d.e+-]+/g, (text) => (random.chance(0.1) ? random.pick(ODD_NUMBERS) : text))
        .replace(/true|false/g, (text) => (random.chance(0.1) ? String(text === 'false') : text))
        .replace(/\[[\d,]*]/g, (text) => (random.chance(0.05) ? random.pick(['[]', '[3,3,3,3,3]']) : text))
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.mon(2).disk.syncMs = 2000
    quorum.ask(0, { prefix: 'config-key set', key: 'k', val: 'v' })
    quorum.until(() => quorum.isQuorum(0, 1))
    for (let i = 0; i < 50; i++) {
      for (const mon of quorum.mons)
        for (const [peer, connection] of mon.peers) {
          const last = lastHeartbeats.get(peer) ?? assert.fail('no heartbeat')
          const message = { ...last, padding: Buffer.from(distort(String(last.padding))) }
          quorum.happen(mon, {
            _tag: 'MessageReceived',
            connection,
            message,
            raw: encodeMessage(message, { tid: 0n }),
          })
        }
      if (i % 5 === 0) quorum.client(0).setKey('k', String(i))
      quorum.wait(130)
    }
    assert.equal(quorum.ask(0, { prefix: 'config-key set', key: 'k', val: 'v' }).code, 0)
    assert.doesNotMatch(quorum.log.join('\n'), /internal error/)
    assert.ok(quorum.mons.every(({ up }) => up))
  })
})
