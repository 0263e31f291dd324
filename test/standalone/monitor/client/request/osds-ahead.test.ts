/**
 * Monitors whose store is older than the OSDs' maps: an old backup, or a disk that was rolled back. OSDs adopt the next map that
 * is newer than theirs, and delete the pools that it lacks.
 */
import assert from 'node:assert/strict'
import type { MOSDBeacon } from '#ceph/message/osd-beacon.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { bootOf, peerOf } from '#tools/harness/service/osds.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const LEADER = 0
const NEWER = 1000n
const POOL = { prefix: 'osd pool create', pool: 'p', pg_num: 1 }

const withOsds = (): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 4 })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  for (const osd of [0, 1]) {
    quorum.ask(LEADER, { prefix: 'osd create' })
    const { type, num, identity, addrs } = peerOf(osd)
    quorum.client(LEADER, { type, num, identity, addrs }).send(bootOf(osd))
  }
  quorum.wait(3000)
  return quorum
}

const beacon = (quorum: SimulatedQuorum, mon: number, osd: number, version: bigint): void => {
  const { type, num, identity, addrs } = peerOf(osd)
  const message: MOSDBeacon = {
    _tag: 'MOSDBeacon',
    version,
    pgs: [],
    minLastEpochClean: 1,
    lastPurgedSnapsScrub: { sec: 0, nsec: 0 },
    reportIntervalSeconds: 300,
  }
  quorum.client(mon, { type, num, identity, addrs }).send(message)
  quorum.wait(100)
}

const health = (quorum: SimulatedQuorum): string =>
  quorum.ask(LEADER, { prefix: 'health', detail: 'detail' }).data

describe('a leader whose osdmap is older than that of an OSD', () => {
  for (const [name, mon] of [
    ['it', LEADER],
    ['a peon', 2],
  ] as const)
    it(`commits no new osdmap when the OSD reports its epoch to ${name}, and reports why`, () => {
      const quorum = withOsds()
      const { epoch } = quorum.mon(LEADER).state.services.osdmap.map
      beacon(quorum, mon, 1, NEWER)
      const { code, text } = quorum.ask(LEADER, POOL)
      assert.equal(code, -16)
      assert.match(text, new RegExp(`^osd\\.1 has osdmap 1000, but the monitors are at epoch ${epoch}: `))
      // Ticks mark no OSD down or out.
      quorum.wait(1_000_000)
      assert.equal(quorum.mon(LEADER).state.services.osdmap.map.epoch, epoch)
      assert.match(health(quorum), /HEALTH_ERR.*osd\.1 has osdmap 1000/)
      assert.match(health(quorum), /ceph config set mon monclave_accept_older_osdmap 1\n/)
    })

  it('continues once the operator accepts the loss of that OSD’s map', () => {
    const quorum = withOsds()
    beacon(quorum, LEADER, 0, NEWER)
    beacon(quorum, LEADER, 1, NEWER)
    const accept = (value: string) =>
      quorum.ask(LEADER, { prefix: 'config set', who: 'mon', name: 'monclave_accept_older_osdmap', value })
    accept('1')
    assert.equal(quorum.ask(LEADER, POOL).code, -16)
    accept('osd.0, 1')
    assert.equal(quorum.ask(LEADER, POOL).code, 0)
  })

  it('lists the OSDs in order, whichever reported first', () => {
    const quorum = withOsds()
    beacon(quorum, LEADER, 1, NEWER)
    beacon(quorum, LEADER, 0, NEWER)
    // Health is checked at every tick.
    quorum.wait(10_000)
    assert.match(health(quorum), /monclave_accept_older_osdmap 0,1\n/)
  })

  it('still commits changes outside the osdmap', () => {
    const quorum = withOsds()
    beacon(quorum, LEADER, 1, NEWER)
    assert.equal(quorum.ask(LEADER, { prefix: 'config-key set', key: 'k', val: 'v' }).code, 0)
  })
})

describe('a client that connects as an OSD', () => {
  it('cannot stop changes of the osdmap', () => {
    const quorum = withOsds()
    const { type, num, addrs } = peerOf(1)
    const client = quorum.client(LEADER, { type, num, addrs })
    client.send({
      _tag: 'MPoolOp',
      version: NEWER,
      fsid: FSID,
      pool: 1,
      op: 1,
      snapId: 0n,
      name: 'p',
      crushRule: 0,
    })
    quorum.wait(100)
    assert.equal(quorum.ask(LEADER, POOL).code, 0)
  })
})

describe('an OSD that has the newest map before its monitor', () => {
  it('does not block changes of the osdmap', () => {
    const quorum = withOsds()
    const { epoch } = quorum.mon(LEADER).state.services.osdmap.map
    beacon(quorum, LEADER, 1, BigInt(epoch))
    beacon(quorum, 2, 1, BigInt(epoch))
    assert.equal(quorum.ask(LEADER, POOL).code, 0)
  })
})

describe('a leader that is elected again', () => {
  it('still knows which osdmaps the OSDs have, which it needs for trimming', () => {
    const quorum = withOsds()
    const { epoch } = quorum.mon(LEADER).state.services.osdmap.map
    beacon(quorum, LEADER, 1, BigInt(epoch))
    quorum.crash(2)
    quorum.until(() => quorum.isQuorum(0, 1))
    assert.equal(quorum.ask(LEADER, { prefix: 'osd set', key: 'noout' }).code, 0)
    assert.equal(quorum.mon(LEADER).state.pendings?.osdmap.leaderState.osdEpochs.get(1), epoch)
  })
})
