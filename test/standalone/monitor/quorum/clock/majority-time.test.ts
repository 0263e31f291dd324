/** What expires follows the clocks of a majority. */
import assert from 'node:assert/strict'
import { currentSecret } from '#ceph/auth/rotating-secrets.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { msOfUtime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { authEvent } from '#monitor/client/session/handshake.ts'
import { Turn } from '#monitor/core/turn.ts'
import { majorityRange } from '#monitor/quorum/clock/majority-time.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { variantIf } from '#tools/harness/variant.ts'

const YEAR_MS = 365 * 86_400_000
const TTL_SECONDS = 60
const OPTIONS = { mon_allow_pool_delete: 'true', monclave_pool_trash: '60', auth_service_ticket_ttl: '60' }
const BLOCKLIST = { prefix: 'osd blocklist', blocklistop: 'add', addr: '10.0.0.1:0/1', expire: 60 }

const started = (size: number): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size, seed: 3, options: OPTIONS })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  quorum.wait(2000)
  return quorum
}

/** Adds a pool in the trash, a blocklist entry and a mute, each for a minute. */
const addExpiring = (quorum: SimulatedQuorum): void => {
  for (const command of [
    BLOCKLIST,
    { prefix: 'osd pool create', pool: 'p', pg_num: 1 },
    { prefix: 'osd pool rm', pool: 'p', pool2: 'p', yes_i_really_really_mean_it: true },
    { prefix: 'health mute', code: 'OSD_DOWN', ttl: '1m', sticky: true },
  ])
    assert.equal(quorum.ask(0, command).code, 0, command.prefix)
}

const remaining = (quorum: SimulatedQuorum): readonly number[] => {
  const { osdmap, health } = quorum.mon(0).state.services
  return [osdmap.map.pools.size, osdmap.map.blocklist.size, health.mutes.size]
}

const osdKeys = (quorum: SimulatedQuorum) =>
  quorum.mon(0).state.services.auth.keys.rotating.get(ENTITY_TYPE.osd)!

const ticketAt = (quorum: SimulatedQuorum, index: number) => {
  const mon = quorum.mon(index)
  return currentSecret(
    osdKeys(quorum),
    utimeOfMs(authEvent(new Turn(mon.state, quorum.stampOf(mon))).now),
    TTL_SECONDS,
  )!
}

const setClock = (
  quorum: SimulatedQuorum,
  index: number,
  aheadMs: number,
  when: 'at start' | 'later',
): void => {
  quorum.mon(index).machine.aheadMs = aheadMs
  if (when === 'later') return
  quorum.crash(index)
  quorum.start(index)
  quorum.until(() => quorum.mons.every(({ state }) => state.quorum.ranks.length === quorum.mons.length))
}

for (const [direction, aheadMs] of [
  ['ahead', YEAR_MS],
  ['behind', -YEAR_MS],
] as const)
  describe(`a clock that is a year ${direction}`, () => {
    for (const [size, index, when] of [
      [3, 0, 'at start'],
      [3, 0, 'later'],
      [3, 2, 'at start'],
      [3, 2, 'later'],
      [2, 0, 'later'],
      [2, 1, 'at start'],
    ] as const)
      it(`changes no expiry, key or ticket: monitor ${index} of ${size}, ${when}${variantIf(index > 0)}`, () => {
        const quorum = started(size)
        addExpiring(quorum)
        setClock(quorum, index, aheadMs, when)
        quorum.wait(40_000)
        assert.deepEqual([...remaining(quorum), osdKeys(quorum).maxId], [1, 1, 1, 3n])
        const { id, ttlSeconds } = ticketAt(quorum, index)
        assert.deepEqual([id, ttlSeconds], [2n, TTL_SECONDS])
        quorum.wait(90_000)
        assert.deepEqual([...remaining(quorum), osdKeys(quorum).maxId], [0, 0, 0, 4n])
      })

    it('does not set the deadline of a request that has waited for the election', () => {
      const quorum = started(3)
      quorum.crash(0)
      quorum.mon(0).machine.aheadMs = aheadMs
      quorum.start(0)
      assert.equal(quorum.ask(0, BLOCKLIST).code, 0)
      const [until] = quorum.mon(0).state.services.osdmap.map.blocklist.values()
      assert.ok(Math.abs(msOfUtime(until!) - quorum.now - 60_000) < 2000)
    })

    it('lets nothing expire early, and keys rotate at their usual rate, if no majority agrees', () => {
      const quorum = started(2)
      setClock(quorum, 0, aheadMs, 'at start')
      quorum.wait(250_000)
      assert.ok([6n, 7n].includes(osdKeys(quorum).maxId))
      assert.ok(ticketAt(quorum, 0).ttlSeconds > TTL_SECONDS / 2)
      addExpiring(quorum)
      setClock(quorum, 0, 0, 'later')
      quorum.wait(40_000)
      assert.deepEqual(remaining(quorum).slice(0, 2), [1, 1])
    })
  })

describe('the time of a majority', () => {
  for (const size of [1, 3])
    it(`follows a step of all ${size} clocks, and after a step back tickets use a key that daemons have`, () => {
      const quorum = started(size)
      addExpiring(quorum)
      const { secrets } = osdKeys(quorum)
      for (const aheadMs of [YEAR_MS, 0]) {
        for (const { machine } of quorum.mons) machine.aheadMs = aheadMs
        quorum.wait(12_000)
      }
      assert.deepEqual(remaining(quorum), [0, 0, 0])
      assert.ok(secrets.has(ticketAt(quorum, 0).id))
    })

  it('counts the monitors of the monmap, not of the quorum', () => {
    assert.deepEqual(majorityRange([9000, 0, 9000, 0, 0], 5, undefined), { minMs: 0, maxMs: 0 })
    assert.deepEqual(majorityRange([9000, 0, 9000], 5, undefined), { minMs: 0, maxMs: 9000 })
    assert.equal(majorityRange([0, NaN], 3, undefined), undefined)
  })
})
