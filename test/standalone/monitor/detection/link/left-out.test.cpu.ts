/** A monitor that the pre-vote leaves out for its links probes and syncs like any other monitor outside the quorum. */
import assert from 'node:assert/strict'
import { ERRNO } from '#ceph/errno.ts'
import { isWithdrawn } from '#monitor/detection/peer/access.ts'
import { handshakeDelayMs } from '#monitor/detection/peer/client.ts'
import type { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { isWhole, newQuorum, settled, writes } from '../slow/load.ts'
import { assertStays, cut, health, metric } from './scenario.ts'

const TINY_CHUNKS = { paxos_min: '10', paxos_trim_min: '5', mon_sync_max_payload_keys: '1' }
const OUTSIDER = 4
/** mon.e reaches only mon.d, which does not reach mon.b. */
const CUTS = '04 14 24 13'

const fullSyncs = ({ log }: SimulatedQuorum): number =>
  log.filter((line) => line.includes('store sync (full)')).length
const versionOf = (quorum: SimulatedQuorum, index: number): bigint =>
  quorum.mon(index).state.paxos.stored.lastCommitted

describe('a monitor that is left out', () => {
  for (const [roundTripMs, [least, most]] of [
    [0, [500, 550]],
    [200, [1500, 1600]],
    [500, [2500, 2500]],
  ] as const)
    it(`lets members that are ${roundTripMs} ms away finish a handshake with its clients first`, () => {
      const quorum = newQuorum(5)
      quorum.delayMs = (from, to) => ([from, to].includes(OUTSIDER) ? roundTripMs / 2 : 0)
      settled(quorum)
      assert.equal(handshakeDelayMs(quorum.mon(OUTSIDER).state), undefined)
      cut(quorum, CUTS)
      writes(quorum, 1, { forMs: 10_000, pauseMs: 1000 })
      const delayMs = handshakeDelayMs(quorum.mon(OUTSIDER).state) ?? 0
      assert.ok(delayMs >= least && delayMs <= most, `${delayMs} ms`)
    })

  it('moves its clients, syncs from a peon, and delays no commit', () => {
    const quorum = settled(newQuorum(5))
    const client = quorum.client(OUTSIDER)
    cut(quorum, CUTS)
    writes(quorum, 1, { forMs: 6000, pauseMs: 1000 })
    assert.ok(isWithdrawn(quorum.mon(OUTSIDER).state), quorum.describe())
    assert.notEqual(client.closed, undefined)
    assertStays(quorum, 'a: abcd', () => {
      assert.ok(Math.max(...writes(quorum, 1, { forMs: 5000, pauseMs: 50 })) < 100)
      quorum.wait(3000)
    })
    assert.ok(versionOf(quorum, OUTSIDER) + 10n >= versionOf(quorum, 0), quorum.describe())
    assert.equal(fullSyncs(quorum), 0)
    assert.equal(quorum.ask(1, { prefix: 'mon ok-to-stop', ids: ['b', 'c'] }).code, -ERRNO.EBUSY)
  })

  it('finishes the full sync that it had begun before', () => {
    const quorum = settled(newQuorum(5, { options: TINY_CHUNKS }))
    const mon = quorum.mon(OUTSIDER)
    quorum.crash(OUTSIDER)
    writes(quorum, 1, { forMs: 3000 })
    quorum.delayMs = (from, to) => (![from, to].includes(OUTSIDER) ? 0 : [from, to].includes(3) ? 45 : 90)
    quorum.start(OUTSIDER)
    quorum.until(() => fullSyncs(quorum) > 0)
    cut(quorum, CUTS)
    quorum.until(() => isWithdrawn(mon.state))
    assert.equal(mon.state.phase, 'synchronizing')
    quorum.until(() => versionOf(quorum, OUTSIDER) > 0n)
    assert.equal(fullSyncs(quorum), 1)
  })
})

describe('a store sync', () => {
  it('is shown by health and a metric while it is a full one', () => {
    const quorum = settled(newQuorum(3, { options: TINY_CHUNKS }))
    quorum.crash(2)
    writes(quorum, 1, { forMs: 3000 })
    quorum.delayMs = (from, to) => (from === 2 || to === 2 ? 90 : 0)
    quorum.start(2)
    quorum.wait(12_000)
    assert.match(health(quorum, 1), /MON_STORE_INCOMPLETE: mon c has no complete store/)
    assert.match(metric(quorum, 0, 'follower_lag_seconds'), /^c (9|1\d)$/)
    const { text } = quorum.ask(1, {
      prefix: 'mon set-min-release',
      release: 'reef',
      yes_i_really_mean_it: true,
    })
    assert.match(text, /^mon.c is not in quorum until its store sync has finished/)
    quorum.until(() => isWhole(quorum))
    quorum.wait(6000)
    assert.doesNotMatch(health(quorum, 1), /MON_STORE_INCOMPLETE/)
    assert.equal(metric(quorum, 0, 'follower_lag_seconds'), '')
  })

  it('turns to another provider within seconds if all monitors miss its own', () => {
    const quorum = settled(newQuorum(5, { options: TINY_CHUNKS }))
    const provider = () => quorum.mons.find(({ state }) => state.sync.providers.size > 0)
    quorum.crash(4)
    writes(quorum, 1, { forMs: 3000 })
    quorum.start(4)
    quorum.until(() => provider() !== undefined)
    quorum.stop(provider()?.index ?? -1)
    quorum.until(() => quorum.mon(4).state.phase === 'peon', 6000)
  })
})
