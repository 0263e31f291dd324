/** A monitor that is left out stays a copy, and is taken in when it is needed. */
import assert from 'node:assert/strict'
import { factRows, recoveryRefusal } from '../../../../../src/backup/recover/verdict.ts'
import { abstains } from '../../../../../src/monitor/quorum/admission/marker.ts'
import { readQuorumLoss } from '../../../../../src/monitor/quorum/lost-majority.ts'
import { monStatusJson } from '../../../../../src/monitor/operator/status/mon-status.ts'
import { ERRNO } from '../../../../../src/service/errno.ts'
import { type ReadingInput, READINGS } from '../../../../../src/watch/readings.ts'
import type { SimulatedQuorum } from '../../../../../tools/harness/simulated/simulated-quorum.ts'
import { stretchSetup } from '../../../../../tools/sim/stretch-setup.ts'
import { recreated } from '../../../../../tools/harness/simulated/store-fault.ts'
import { assertStays, cut, describeQuorum, health } from '../link/scenario.ts'
import { commandMs, isWhole, newQuorum, settled, writes } from './load.ts'
import { instantOf } from '../../../../../src/monitor/core/steady-clock.ts'
import { isWithdrawn } from '../../../../../src/monitor/detection/peer/access.ts'

const SHORT_LOG = { paxos_min: '10', paxos_trim_min: '5' }
const TINY_CHUNKS = { ...SHORT_LOG, mon_sync_max_payload_keys: '1' }

const versionOnDisk = (quorum: SimulatedQuorum, index: number): bigint =>
  quorum.mon(index).disk.synced.u64('paxos', 'last_committed')
const fullSyncs = ({ log }: SimulatedQuorum): number =>
  log.filter((line) => line.includes('store sync (full)')).length
const keptVersions = (quorum: SimulatedQuorum): bigint => {
  const { firstCommitted, lastCommitted } = quorum.mon(1).state.paxos.stored
  return lastCommitted - firstCommitted
}
const okToStop = (quorum: SimulatedQuorum, ...ids: readonly string[]): number =>
  quorum.ask(1, { prefix: 'mon ok-to-stop', ids }).code

/** Gives mon.c a disk that stalls, and writes until it has been left out for a second. */
const leaveOut = (quorum: SimulatedQuorum, syncMs = 1500): SimulatedQuorum => {
  const mon = quorum.mon(2)
  mon.disk.syncMs = syncMs
  writes(quorum, 1, { forMs: 15_000, until: () => isWithdrawn(mon.state) })
  quorum.wait(1000)
  assert.ok(isWithdrawn(mon.state), quorum.describe())
  return quorum
}

const withFollower = (syncMs = 1500, options = SHORT_LOG): SimulatedQuorum =>
  leaveOut(settled(newQuorum(3, { options })), syncMs)

describe('a monitor that is left out', () => {
  for (const syncMs of [1100, 1500])
    it(`with syncs of ${syncMs} ms has each value on disk within 5 s, and delays no commit`, () => {
      const quorum = withFollower(syncMs)
      assertStays(quorum, 'a: ab', () => {
        for (let i = 0; i < 2; i++) {
          const { lastCommitted } = quorum.mon(1).state.paxos.stored
          assert.ok(Math.max(...writes(quorum, 1, { forMs: 4900 })) < 30)
          assert.ok(versionOnDisk(quorum, 2) >= lastCommitted)
        }
      })
      assert.equal(fullSyncs(quorum), 0)
      assert.match(health(quorum, 1), /MON_DISK_SLOW.*\n.*\n.*mon.c follows the quorum, and is at most 5 s/)
      for (const mon of quorum.mons) {
        const status = monStatusJson(mon.state, instantOf(mon.state.config, quorum.stampOf(mon)))
        if (mon.index === 2) assert.match(JSON.stringify(status['left_out']), /mon.c has left .* its disk/)
        assert.match(JSON.stringify(status['followers']), /^\[{"name":"c","status":"current","lag_ms":\d+}]$/)
      }
    })

  it('follows a peon if it has no link to the leader, which still keeps its values and reports its lag', () => {
    const quorum = settled(newQuorum(5, { options: SHORT_LOG }))
    cut(quorum, '04 14 24 13')
    writes(quorum, 1, { forMs: 6000, pauseMs: 1000 })
    assertStays(quorum, 'a: abcd', () => writes(quorum, 1, { forMs: 2000, pauseMs: 10 }))
    quorum.wait(5000)
    assert.deepEqual(quorum.mon(4).state.services.kv, quorum.mon(0).state.services.kv)
    assert.equal(fullSyncs(quorum), 0)
    assert.match(health(quorum, 1), /mon.e follows the quorum, and is at most 5 s/)
  })

  for (const lost of [0, 1])
    it(`replaces rank ${lost} within ten of its syncs`, () => {
      const quorum = withFollower(1100)
      writes(quorum, 1, { forMs: 2100, pauseMs: 5 })
      quorum.crash(lost)
      const ms = commandMs(quorum, 1 - lost, { prefix: 'config-key set', key: 'k', val: 'v' })
      assert.ok(ms < 11_000, `${ms} ms\n${quorum.describe()}`)
      assert.equal(fullSyncs(quorum), 0)
    })

  it('counts for ok-to-stop, ok-to-rm and ok-to-add-offline only while it is current', () => {
    const quorum = withFollower()
    const codes = (): readonly number[] => [
      okToStop(quorum, 'a'),
      quorum.ask(1, { prefix: 'mon ok-to-rm', id: 'a' }).code,
      quorum.ask(1, { prefix: 'mon ok-to-add-offline' }).code,
    ]
    assert.deepEqual(codes(), [0, 0, 0])
    assert.equal(okToStop(quorum, 'a', 'c'), -ERRNO.EBUSY)
    quorum.mon(2).disk.syncMs = Infinity
    quorum.wait(12_000)
    assert.deepEqual(codes(), [-ERRNO.EBUSY, -ERRNO.EBUSY, -ERRNO.EBUSY])
    assert.match(health(quorum, 1), /mon.c follows the quorum, but has been behind for about 1\d s/)
  })

  it('has its lag in a metric, until it returns', () => {
    const quorum = settled(newQuorum(3))
    const reading = READINGS.find(({ name }) => name === 'follower_lag_seconds') ?? assert.fail('no metric')
    const clocks = (): ReadingInput['clocks'] => quorum.stampOf(quorum.mon(0))
    const lags = (): string =>
      reading
        // The cast is safe: this reading uses no other input.
        .read({ state: quorum.mon(0).state, clocks: clocks() } as ReadingInput)
        .map(([seconds, labels]) => `${labels?.['mon'] ?? ''} ${Math.floor(seconds)}`)
        .join()
    assert.equal(lags(), '')
    leaveOut(quorum).wait(1000)
    assert.match(lags(), /^c [01]$/)
    quorum.mon(2).disk.syncMs = 15_000
    quorum.wait(12_000)
    assert.match(lags(), /^c 1\d$/)
    quorum.mon(2).disk.syncMs = 0
    quorum.until(() => isWhole(quorum))
    assert.equal(lags(), '')
  })

  it('does not count for ok-to-stop of the only member that it reaches', () => {
    const quorum = withFollower()
    cut(quorum, '12')
    quorum.wait(6000)
    assert.deepEqual([okToStop(quorum, 'a'), okToStop(quorum, 'b')], [-ERRNO.EBUSY, 0])
  })

  for (const [limit, exceed] of [
    [
      '20 times paxos_min versions',
      (quorum: SimulatedQuorum) => writes(quorum, 1, { forMs: 10_000, pauseMs: 30 }),
    ],
    ['a minute', (quorum: SimulatedQuorum) => writes(quorum, 1, { forMs: 62_000, pauseMs: 4000 })],
  ] as const)
    it(`with a disk that hangs holds back trimming for at most ${limit}`, () => {
      const quorum = withFollower(Infinity)
      writes(quorum, 1, { forMs: 5000 })
      assert.ok(keptVersions(quorum) > 40n)
      exceed(quorum)
      assert.ok(keptVersions(quorum) < 20n)
    })

  it('finishes a full sync through a restart of a peer, and is reported until then', () => {
    const quorum = withFollower(Infinity, TINY_CHUNKS)
    writes(quorum, 1, { forMs: 3500, pauseMs: 5 })
    quorum.mon(2).disk.syncMs = 1100
    quorum.delayMs = (from, to) => (from === 2 || to === 2 ? 45 : 0)
    quorum.crash(0)
    quorum.until(() => fullSyncs(quorum) > 0)
    quorum.start(0)
    quorum.wait(7000)
    assert.ok(isWithdrawn(quorum.mon(2).state))
    assert.match(health(quorum, 1), /MON_STORE_INCOMPLETE: mon c has no complete store/)
    assert.equal(okToStop(quorum, 'a'), -ERRNO.EBUSY)
    quorum.until(() => quorum.mon(2).state.paxos.stored.lastCommitted > 0n)
    quorum.wait(6000)
    assert.deepEqual([fullSyncs(quorum), okToStop(quorum, 'a')], [1, 0])
    assert.doesNotMatch(health(quorum, 1), /MON_STORE_INCOMPLETE/)
  })

  it('is taken in once if it abstains, so that it can replace a member later', () => {
    const quorum = settled(newQuorum(3))
    quorum.crash(2)
    quorum.start(2, recreated(quorum.mon(0).state.monmap))
    quorum.mon(2).disk.syncMs = 2000
    writes(quorum, 1, { forMs: 60_000, pauseMs: 1000 })
    assert.deepEqual(
      [abstains(quorum.mon(2).state), describeQuorum(quorum)],
      [false, 'a: ab'],
      quorum.describe(),
    )
  })

  for (const [what, syncMs, refusal] of [
    ['only with consent although it was current', 1500, /may lack those of the \d\.\d s.*--accept-loss/],
    ['only with consent if it was behind', Infinity, /may lack those of the \d\d\.\d s.*--accept-loss/],
  ] as const)
    it(`is recovered ${what}`, () => {
      const quorum = withFollower()
      quorum.mon(2).disk.syncMs = syncMs
      const acknowledged = Array.from({ length: 60 }, () => {
        quorum.wait(200)
        writes(quorum, 1, { forMs: 1, pauseMs: 0 })
        return { atMs: quorum.now, version: quorum.mon(0).state.services.kv.lastCommitted }
      })
      for (const index of [0, 1]) quorum.crash(index)
      quorum.wait(2000)
      const { store } = quorum.mon(2).state
      const left = readQuorumLoss(store) ?? assert.fail('no record')
      for (const { atMs, version } of acknowledged)
        assert.ok(atMs > left.confirmedMs || version <= store.u64('kv', 'last_committed'))
      const others = ['a', 'b'].map((name) => ({ name, is: 'not running' }) as const)
      const facts = { name: 'c', version: 1n, osdmapEpoch: 1, osdsEpoch: 0, left, others }
      assert.match(recoveryRefusal(facts, { lost: ['a', 'b'], acceptLoss: false }) ?? 'none', refusal)
      assert.match(factRows(facts).join(), /mon.c was left out of the quorum, and followed it/)
    })

  it('serves its site in stretch mode for as long as the other monitor there is stopped', () => {
    const quorum = settled(newQuorum(5))
    for (const fields of stretchSetup(5)) assert.equal(quorum.ask(0, fields).code, 0)
    quorum.wait(5000)
    leaveOut(quorum).crash(0)
    writes(quorum, 1, { forMs: 20_000 })
    assert.match(describeQuorum(quorum), /: bcde/)
    assertStays(quorum, describeQuorum(quorum), () => writes(quorum, 1, { forMs: 15_000 }))
    quorum.start(0)
    writes(quorum, 1, { forMs: 20_000 })
    assert.match(describeQuorum(quorum), /: abde/)
  })

  it('returns after each episode of a disk that is slow for 10 s of each minute', () => {
    const quorum = settled(newQuorum(3))
    for (let minute = 0; minute < 5; minute++) {
      leaveOut(quorum).wait(5000)
      quorum.mon(2).disk.syncMs = 0
      quorum.until(() => isWhole(quorum), 18_000)
      quorum.wait(32_000)
    }
  })
})

describe('a store sync', () => {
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
