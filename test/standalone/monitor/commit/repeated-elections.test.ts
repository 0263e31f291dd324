/** The timers of the services end on time. Elections may delay them, but end none early. */
import assert from 'node:assert/strict'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import { osdIsIn, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import { contextOf } from '#monitor/core/context.ts'
import { Turn } from '#monitor/core/turn.ts'
import { healthTimers } from '#service/health/timers.ts'
import { bootBeacon } from '#test/standalone/service/mdsmap/daemon.ts'
import { FSID, loggedIn } from '#tools/harness/service/context.ts'
import { beaconOf } from '#tools/harness/service/managers.ts'
import { addrOf, bootOf, peerOf } from '#tools/harness/service/osds.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { variantIf } from '#tools/harness/variant.ts'

/** Every timer of these tests has this length. */
const LIMIT_MS = 30_000
const OPTIONS = {
  mon_osd_down_out_interval: '30',
  mon_osd_down_out_subtree_limit: 'osd',
  mon_osd_min_in_ratio: '0',
  mon_osd_min_down_reporters: '1',
  osd_heartbeat_grace: '30',
}

const servicesOf = (quorum: SimulatedQuorum) => (quorum.leader() ?? quorum.mon(0)).state.services
const mapOf = (quorum: SimulatedQuorum) => servicesOf(quorum).osdmap.map

/** A quorum with OSDs 0 and 1. */
const started = (options: Readonly<Record<string, string>> = {}, size = 3): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size, seed: 1, options: { ...OPTIONS, ...options } })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  for (const osd of [0, 1]) {
    quorum.ask(0, { prefix: 'osd create' })
    quorum.client(0, peerOf(osd)).send(bootOf(osd))
    quorum.until(() => osdIsUp(mapOf(quorum), osd))
  }
  return quorum
}

const restart = (quorum: SimulatedQuorum, indices: readonly number[], downMs = 100): void => {
  for (const index of indices) quorum.crash(index)
  quorum.wait(downMs)
  for (const index of indices) quorum.start(index)
  quorum.until(() => quorum.leader()?.state.areServicesActive === true)
}

type Fault = (quorum: SimulatedQuorum) => void

const sendBeacon = (quorum: SimulatedQuorum, osd: number): void =>
  void quorum.client(0, peerOf(osd)).send({
    ...{ _tag: 'MOSDBeacon', version: BigInt(mapOf(quorum).epoch), pgs: [], minLastEpochClean: 0 },
    ...{ reportIntervalSeconds: 1, lastPurgedSnapsScrub: { sec: 0, nsec: 0 } },
  })

const restartAll: Fault = (quorum) =>
  restart(
    quorum,
    [...quorum.mons.keys()].filter((i) => quorum.mon(i).up),
  )

const FAULTS: Readonly<Record<string, Fault>> = {
  'a peon restarts': (quorum) => restart(quorum, [2]),
  'the leader changes': (quorum) => restart(quorum, [0], 2000),
  'all monitors crash': restartAll,
}

/** Repeats the fault more often than the monitors tick, until `holds`. */
const assertEndsInTime = (quorum: SimulatedQuorum, fault: Fault, holds: () => boolean): void => {
  const beganMs = quorum.now
  do {
    assert.ok(quorum.now - beganMs < 6 * LIMIT_MS, 'the timer does not end')
    fault(quorum)
    quorum.wait(1000)
  } while (!quorum.waitFor(holds, 2000))
  assert.ok(quorum.now - beganMs > LIMIT_MS - 2000, `the timer has ended after ${quorum.now - beganMs} ms`)
}

const daemon = (quorum: SimulatedQuorum, type: 'mgr' | 'mds', name: string, gid: bigint): SimulatedClient =>
  quorum.client(1, {
    type: ENTITY_TYPE[type],
    num: gid,
    identity: loggedIn(type, name).identity,
    addrs: [addrOf(Number(gid), 0)],
  })

for (const [name, fault] of Object.entries(FAULTS))
  describe(`while ${name} every few seconds${variantIf(name !== 'the leader changes')}`, () => {
    it('a down OSD is marked out', () => {
      const quorum = started()
      quorum.ask(0, { prefix: 'osd down', ids: ['0'] })
      assertEndsInTime(quorum, fault, () => !osdIsIn(mapOf(quorum), 0))
    })

    it('a missing monitor raises MON_DOWN', () => {
      const graces = { mon_down_mkfs_grace: '0', mon_down_added_grace: '0', mon_down_uptime_grace: '30' }
      const quorum = started({ monclave_release: 'tentacle', ...graces }, 5)
      quorum.crash(4)
      assertEndsInTime(quorum, fault, () => servicesOf(quorum).health.leaderChecks.has('MON_DOWN'))
    })

    it('a scrub starts, and reaches the end of the store', () => {
      const quorum = started({ mon_scrub_interval: '32', mon_scrub_max_keys: '5' })
      let hasEnded = false
      quorum.onStep = ({ state: { scrub } }) => (hasEnded ||= scrub?._tag === 'Comparing' && scrub.isLast)
      assertEndsInTime(quorum, fault, () => hasEnded)
    })
  })

describe('the timers that a leader hands over', () => {
  it('include the grace period of a failure report', () => {
    const quorum = started()
    const { epoch } = mapOf(quorum)
    quorum.client(1, peerOf(1)).send({
      ...{ _tag: 'MOSDFailure', version: BigInt(epoch), fsid: FSID, epoch },
      ...{ targetOsd: 0, targetAddrs: [addrOf(0, 0)], flags: OSD_FAILURE.FAILED, failedForSeconds: 1 },
    })
    assertEndsInTime(
      quorum,
      () => restart(quorum, [0]),
      () => !osdIsUp(mapOf(quorum), 0),
    )
  })

  it('include the grace periods of other health checks', () => {
    const quorum = started()
    const context = contextOf(new Turn(quorum.mon(0).state, quorum.stampOf(quorum.mon(0))))
    const fresh = quorum.mon(0).state.pendings!
    const versions = { ...fresh.health.versions, mixedSinceMs: 1, scanSinceMs: 2 }
    const health = { ...fresh.health, versions, netsplits: new Map([['0-1', 3]]), incompleteSinceMs: 4 }
    const sinceMs = new Map(healthTimers.running(context, { ...fresh, health }))
    assert.deepEqual(
      healthTimers.resume(context, fresh, { sinceMs, isRecent: true, isComplete: true }).health,
      health,
    )
  })

  it('include the position of a scrub', () => {
    const quorum = started({ mon_scrub_max_keys: '2', mon_client_log_interval: '0.01' })
    const prefix = (): string => {
      const scrub = quorum.leader()?.state.scrub
      return scrub?._tag === 'Comparing' ? scrub.place[0] : ''
    }
    quorum.ask(0, { prefix: 'mon scrub' })
    quorum.until(() => prefix() === 'monmap', 300_000)
    restartAll(quorum)
    quorum.until(() => prefix() !== '')
    assert.notEqual(prefix(), 'auth')
  })

  it('also run on a single monitor that keeps crashing', () => {
    const quorum = started({}, 1)
    quorum.ask(0, { prefix: 'osd down', ids: ['0'] })
    assertEndsInTime(quorum, restartAll, () => !osdIsIn(mapOf(quorum), 0))
  })

  it('do not count the time without a quorum', () => {
    const quorum = started()
    quorum.ask(0, { prefix: 'osd down', ids: ['0'] })
    quorum.wait(12_000)
    restart(quorum, [0, 1, 2], 3_600_000)
    quorum.wait(12_000)
    assert.ok(osdIsIn(mapOf(quorum), 0))
    quorum.until(() => !osdIsIn(mapOf(quorum), 0), 17_000)
  })

  it('include the beacon timeout of an OSD that no quorum has heard', () => {
    const quorum = started({ mon_osd_report_timeout: '15', mon_osd_min_up_ratio: '0' })
    const restartAndSendBeacon: Fault = () => {
      restartAll(quorum)
      sendBeacon(quorum, 1)
    }
    assertEndsInTime(quorum, restartAndSendBeacon, () => !osdIsUp(mapOf(quorum), 0))
    assert.ok(osdIsUp(mapOf(quorum), 1))
  })

  it('cost one commit a minute in a long term, and none once they have ended', () => {
    const quorum = started({ mon_osd_down_out_interval: '600' })
    const commitsWithin = (ms: number): bigint => {
      const before = quorum.mon(0).state.paxos.stored.lastCommitted
      quorum.wait(ms)
      return quorum.mon(0).state.paxos.stored.lastCommitted - before
    }
    quorum.ask(0, { prefix: 'config set', who: 'mon', name: 'mon_health_to_clog', value: 'false' })
    quorum.ask(0, { prefix: 'osd down', ids: ['0'] })
    sendBeacon(quorum, 1)
    quorum.wait(240_000)
    assert.equal(commitsWithin(120_000), 2n)
    quorum.ask(0, { prefix: 'osd out', ids: ['0'] })
    quorum.wait(6000)
    assert.equal(commitsWithin(120_000), 0n)
  })
})

describe('a silent manager, after its monitor has left the quorum,', () => {
  it('gets the 45 s that it may need to find another monitor', () => {
    const quorum = started()
    const active = () => servicesOf(quorum).mgr.map.activeName
    daemon(quorum, 'mgr', 'x', 7n).send(beaconOf('x', 7n, { mgrFeatures: FEATURES_16 }))
    quorum.until(() => active() === 'x')
    quorum.wait(1000)
    quorum.crash(1)
    quorum.wait(44_000)
    assert.equal(active(), 'x')
    quorum.wait(4000)
    assert.equal(active(), '')
  })
})

describe('a grace period that ends between two ticks', () => {
  /** Waits until `holds`, and calls `send` twice a second. */
  const assertEndsAfter = (
    quorum: SimulatedQuorum,
    graceMs: number,
    holds: () => boolean,
    send?: () => void,
  ): void => {
    const beganMs = quorum.now
    for (let step = 0; step < 300 && !holds(); step++) {
      if (step % 5 === 0) send?.()
      quorum.wait(100)
    }
    const lateMs = quorum.now - beganMs - graceMs
    assert.ok(lateMs >= 0 && lateMs < 700, `it ends ${lateMs} ms late`)
  }

  for (const seconds of [3, 16, 18]) {
    const settled = (options: Readonly<Record<string, string>>): SimulatedQuorum => {
      const quorum = started(options)
      quorum.wait(20_000)
      return quorum
    }

    it(`marks a reported OSD down after ${seconds} s`, () => {
      const quorum = settled({ osd_heartbeat_grace: String(seconds + 1) })
      const { epoch } = mapOf(quorum)
      quorum.client(1, peerOf(1)).send({
        ...{ _tag: 'MOSDFailure', version: BigInt(epoch), fsid: FSID, epoch },
        ...{ targetOsd: 0, targetAddrs: [addrOf(0, 0)], flags: OSD_FAILURE.FAILED, failedForSeconds: 1 },
      })
      assertEndsAfter(quorum, 1000 * seconds, () => !osdIsUp(mapOf(quorum), 0))
    })

    it(`replaces a manager after ${seconds} s`, () => {
      const quorum = settled({ mon_mgr_beacon_grace: String(seconds), mgr_tick_period: '1' })
      const send = (id: string, gid: bigint): void => {
        daemon(quorum, 'mgr', id, gid).send(beaconOf(id, gid, { mgrFeatures: FEATURES_16 }))
      }
      for (let second = 0; second < 7; second++) {
        quorum.wait(1000)
        send('x', 7n)
      }
      assertEndsAfter(
        quorum,
        1000 * seconds,
        () => servicesOf(quorum).mgr.map.activeName === 'y',
        () => send('y', 8n),
      )
    })

    it(`removes a metadata server after ${seconds} s`, () => {
      const quorum = settled({
        mds_beacon_grace: String(seconds),
        mds_beacon_interval: '1',
        mds_beacon_mon_down_grace: '0',
      })
      const gids = () => [...servicesOf(quorum).mdsmap.map.mdsRoles.keys()]
      daemon(quorum, 'mds', 'y', 8n).send(bootBeacon('y', 8n))
      quorum.until(() => gids().length === 1)
      const version = BigInt(servicesOf(quorum).mdsmap.map.standbyEpochs.get(8n) ?? 0)
      daemon(quorum, 'mds', 'x', 7n).send(bootBeacon('x', 7n))
      const beacon = { ...bootBeacon('y', 8n), state: MDS_STATE.STANDBY, version }
      let hasBooted = false
      const isRemoved = () => (hasBooted ||= gids().includes(7n)) && !gids().includes(7n)
      assertEndsAfter(quorum, 1000 * seconds, isRemoved, () => daemon(quorum, 'mds', 'y', 8n).send(beacon))
      assert.deepEqual(gids(), [8n])
    })
  }
})
