/** How long a silent metadata server or manager is kept depends on the monitor through which its beacons came. */
import assert from 'node:assert/strict'
import { ENTITY_TYPE } from '../../../../src/codec/type/entity-name.ts'
import { FEATURES_16 } from '../../../../src/codec/type/feature.ts'
import { MDS_STATE } from '../../../../src/map/fs-map/mds-info.ts'
import { loggedIn } from '../../../../tools/harness/service/context.ts'
import { beaconOf } from '../../../../tools/harness/service/managers.ts'
import { addrOf } from '../../../../tools/harness/service/osds.ts'
import { SimulatedQuorum } from '../../../../tools/harness/simulated/simulated-quorum.ts'
import { bootBeacon } from '../../service/mdsmap/daemon.ts'

const [A, B, C] = [0, 1, 2]
const [SILENT, WITNESS] = [7n, 8n]
const [USUAL, LONG] = [6, 18]
const OPTIONS = {
  mds_beacon_grace: String(USUAL),
  mds_beacon_mon_down_grace: String(LONG),
  mds_beacon_interval: '1',
  mon_mgr_beacon_grace: String(USUAL),
  mon_tick_interval: '1',
}

/** Two daemons of one type. The witness goes on sending beacons, so that the monitors may replace the other. */
class Scene {
  readonly quorum = new SimulatedQuorum({ size: 3, seed: 1, options: OPTIONS })
  private readonly type: 'mds' | 'mgr'

  constructor(type: 'mds' | 'mgr', via: number) {
    this.type = type
    this.quorum.startAll()
    this.quorum.until(() => this.quorum.isQuorum(A, B, C))
    for (let second = 0; second < 3; second++) {
      this.beacon(SILENT, via)
      this.pass(1)
    }
    this.beacon(SILENT, via)
    this.quorum.wait(100)
    assert.ok(this.isListed())
  }

  private get services() {
    return (this.quorum.leader() ?? this.quorum.mon(B)).state.services
  }

  isListed(): boolean {
    const { mdsmap, mgr } = this.services
    return this.type === 'mds' ? mdsmap.map.mdsRoles.has(SILENT) : mgr.map.activeGid === SILENT
  }

  beacon(gid: bigint, via: number): void {
    const name = `d${gid}`
    const { identity } = loggedIn(this.type, name)
    const peer = { type: ENTITY_TYPE[this.type], num: gid, identity, addrs: [addrOf(Number(gid), 0)] }
    const epoch = this.services.mdsmap.map.standbyEpochs.get(gid)
    const standby = epoch === undefined ? {} : { state: MDS_STATE.STANDBY, version: BigInt(epoch) }
    this.quorum
      .client(via, peer)
      .send(
        this.type === 'mds'
          ? { ...bootBeacon(name, gid), ...standby }
          : beaconOf(name, gid, { mgrFeatures: FEATURES_16 }),
      )
  }

  pass(seconds: number): void {
    for (let second = 0; second < seconds; second++) {
      this.quorum.wait(1000)
      const leader = this.quorum.leader()
      if (leader !== undefined) this.beacon(WITNESS, leader.index)
    }
  }

  assertRemovedAfter(secondsMin: number, secondsMax = secondsMin + 1): void {
    let seconds = 0
    for (; this.isListed() && seconds <= secondsMax; seconds++) this.pass(1)
    assert.ok(seconds >= secondsMin && seconds <= secondsMax, `${seconds} s have passed`)
  }

  /** Lets a monitor hang, and waits until the others have a quorum. */
  lose(index: number): void {
    this.quorum.stop(index)
    this.quorum.until(() => this.quorum.isQuorum(...[A, B, C].filter((other) => other !== index)))
  }

  /** Lets a monitor hang for `seconds` more than that, and waits until it is a member again. */
  pause(index: number, seconds: number): void {
    this.lose(index)
    this.pass(seconds)
    this.quorum.resume(index)
    this.quorum.until(() => this.quorum.isQuorum(A, B, C))
  }
}

describe('a silent metadata server', () => {
  for (const [lost, via, what] of [
    [C, A, 'a peon is lost, and its beacons went to the leader'],
    [C, B, 'a peon is lost, and its beacons came through the other'],
    [A, C, 'the leader is lost, and its beacons came through a peon'],
  ] as const)
    it(`gets only mds_beacon_grace if ${what}`, () => {
      const scene = new Scene('mds', via)
      scene.lose(lost)
      scene.assertRemovedAfter(USUAL)
    })

  for (const lost of [A, C])
    it(`gets the long grace period if its beacons went to the lost ${lost === A ? 'leader' : 'peon'}`, () => {
      const scene = new Scene('mds', lost)
      scene.lose(lost)
      scene.assertRemovedAfter(LONG)
    })

  it('gets the long grace period if it has just moved to the leader that is then lost', () => {
    const scene = new Scene('mds', B)
    scene.beacon(SILENT, A)
    scene.quorum.wait(400)
    scene.lose(A)
    scene.assertRemovedAfter(LONG)
  })

  for (const paused of [A, C])
    it(`gets only mds_beacon_grace after a pause of the ${paused === A ? 'leader' : 'other peon'}`, () => {
      const scene = new Scene('mds', B)
      scene.pause(paused, 2)
      scene.assertRemovedAfter(1, USUAL)
    })

  it('gets time for retransmissions when its own monitor returns', () => {
    const scene = new Scene('mds', C)
    scene.pause(C, 3)
    scene.assertRemovedAfter(USUAL + 2, LONG - 5)
  })

  it('gets the long grace period if its monitor has returned and another is missing, to which it may have moved', () => {
    const scene = new Scene('mds', C)
    scene.pause(C, 1)
    scene.lose(B)
    scene.assertRemovedAfter(LONG - 6, LONG)
  })

  it('gets the long grace period after all monitors were down, because it may wait to connect again', () => {
    const scene = new Scene('mds', B)
    for (const index of [A, B, C]) scene.quorum.crash(index)
    scene.quorum.wait(30_000)
    for (const index of [B, C]) scene.quorum.start(index)
    scene.quorum.until(() => scene.quorum.leader()?.state.areServicesActive === true)
    scene.quorum.wait(100)
    scene.quorum.start(A)
    scene.assertRemovedAfter(LONG, LONG + 3)
  })

  it('causes no commits while it sends beacons through the same monitor', () => {
    const scene = new Scene('mds', B)
    const record = () => scene.quorum.mon(A).state.store.get('monclave_timer', 'services')?.toString()
    const before = record()
    assert.match(before ?? '', /"mdsmap 7 via b"/)
    for (let round = 0; round < 2; round++) {
      scene.beacon(SILENT, B)
      scene.pass(4)
    }
    assert.equal(record(), before)
  })
})

describe('a silent manager', () => {
  it('is replaced after mon_mgr_beacon_grace if another monitor than its own is lost', () => {
    const scene = new Scene('mgr', B)
    scene.lose(A)
    scene.assertRemovedAfter(USUAL)
  })
})
