/** A silent metadata server or manager is kept as long as Ceph's monitors would keep it, whichever monitor had its beacons. */
import assert from 'node:assert/strict'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import { bootBeacon } from '#test/standalone/service/mdsmap/daemon.ts'
import { parsedCommand } from '#tools/harness/service/command-of.ts'
import { loggedIn } from '#tools/harness/service/context.ts'
import { beaconOf } from '#tools/harness/service/managers.ts'
import { addrOf } from '#tools/harness/service/osds.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { variantIf } from '#tools/harness/variant.ts'

const [A, B, C] = [0, 1, 2]
const [SILENT, WITNESS] = [7n, 8n]
const [USUAL, LONG] = [6, 18]
/** The age of the quorum when a scene begins. */
const YOUNG = 3
/** What Ceph's monitors need to replace a lost one. */
const CEPH_ELECTION = 15
const OPTIONS = {
  mds_beacon_grace: String(USUAL),
  mds_beacon_mon_down_grace: String(LONG),
  mds_beacon_interval: '1',
  mon_mgr_beacon_grace: String(USUAL),
  mgr_tick_period: '1',
  mon_client_ping_timeout: '1',
  mon_client_ping_interval: '1',
  mon_tick_interval: '1',
}

/** Two daemons of one type. The witness goes on sending beacons, so that the monitors may replace the other. */
class Scene {
  readonly quorum = new SimulatedQuorum({ size: 3, seed: 1, options: OPTIONS })
  private readonly type: 'mds' | 'mgr'
  private readonly via: number

  constructor(type: 'mds' | 'mgr', via: number) {
    this.type = type
    this.via = via
    this.quorum.startAll()
    this.quorum.until(() => this.quorum.isQuorum(A, B, C))
    this.live(YOUNG)
  }

  /** Both daemons send beacons. */
  live(seconds: number): this {
    for (let second = 0; second < seconds; second++) {
      this.beacon(SILENT, this.via)
      this.pass(1)
    }
    this.beacon(SILENT, this.via)
    this.quorum.wait(100)
    assert.ok(this.isListed())
    return this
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

  restart(index: number): void {
    const { epoch } = this.quorum.mon(B).state.quorum
    this.quorum.crash(index)
    this.quorum.start(index)
    this.quorum.until(() => this.quorum.isQuorum(A, B, C) && this.quorum.mon(B).state.quorum.epoch > epoch)
  }
}

describe('a silent metadata server', () => {
  for (const [lost, via, what] of [
    [C, A, 'a peon is lost, and its beacons went to the leader'],
    [A, C, 'the leader is lost, and its beacons came through a peon'],
    [C, C, 'its own monitor is lost'],
  ] as const)
    it(`gets the time of Ceph's election and mds_beacon_mon_down_grace if ${what}`, () => {
      const scene = new Scene('mds', via)
      scene.lose(lost)
      scene.assertRemovedAfter(CEPH_ELECTION + LONG)
    })

  it('gets mds_beacon_mon_down_grace while a monitor is missing, although this quorum has had a beacon', () => {
    const scene = new Scene('mds', B)
    scene.lose(C)
    scene.pass(1)
    scene.beacon(SILENT, B)
    scene.assertRemovedAfter(LONG)
  })

  it('gets mds_beacon_mon_down_grace again when the missing monitor returns', () => {
    const scene = new Scene('mds', B)
    scene.pause(C, CEPH_ELECTION - 2)
    scene.assertRemovedAfter(LONG)
  })

  it('gets only mds_beacon_grace in a new quorum of all monitors that has had a beacon', () => {
    const scene = new Scene('mds', B)
    scene.pause(C, 1)
    scene.pass(1)
    scene.beacon(SILENT, B)
    scene.assertRemovedAfter(USUAL)
  })
})

describe('an outage in which no metadata server is heard', () => {
  for (const seconds of [USUAL / 2 + 1, USUAL, 2 * USUAL])
    it(`of ${seconds} s in a young quorum leaves the one that returns later the time that Ceph gives`, () => {
      const scene = new Scene('mds', B)
      scene.quorum.wait(1000 * seconds)
      const left = LONG - YOUNG - seconds
      scene.assertRemovedAfter(left, left + 1)
    })

  for (const returnsFirst of [false, true])
    it(`does not count after an election${returnsFirst ? ', although the standby has returned just before it' : ''}`, () => {
      const scene = new Scene('mds', B)
      scene.lose(C)
      scene.quorum.wait(1000 * (returnsFirst ? LONG + CEPH_ELECTION - 3 : 10 * LONG))
      if (returnsFirst) scene.pass(1)
      scene.quorum.resume(C)
      scene.quorum.until(() => scene.quorum.isQuorum(A, B, C))
      scene.assertRemovedAfter(LONG)
    })

  it('before each election does not keep a dead one', () => {
    const scene = new Scene('mds', B)
    for (let round = 0; scene.isListed(); round++) {
      assert.ok(4 * round < 2 * (CEPH_ELECTION + LONG), 'it is still listed')
      scene.quorum.wait(1000 * USUAL)
      scene.restart(C)
      scene.pass(4)
    }
  })

  it('costs no commit at each tick', () => {
    const scene = new Scene('mds', B)
    scene.restart(C)
    scene.pass(2)
    scene.quorum.wait(160_000)
    const version = () => scene.quorum.mon(A).state.paxos.stored.lastCommitted
    const before = version()
    scene.quorum.wait(60_000)
    assert.ok(version() - before <= 6n, `${version() - before} commits`)
  })
})

for (const [type, long] of [
  ['mds', LONG],
  ['mgr', USUAL],
] as const)
  for (const [faulty, who] of [
    [C, 'a peon'],
    [A, 'the leader'],
  ] as const)
    describe(`in an old quorum, a daemon of type ${type} that has been silent for half its grace period${variantIf(type === 'mgr' || faulty === C)}`, () => {
      const halfDead = (): Scene => {
        const scene = new Scene(type, B).live(LONG)
        // A quorum that is writing notices a stall within a second.
        scene.pass(USUAL / 2)
        scene.quorum.ask(B, { prefix: 'config-key set', key: 'k', val: 'v' })
        return scene
      }

      for (const seconds of [0, 3, 6])
        it(`gets only the rest if ${who} is left out for ${seconds} s, because Ceph would hold no election`, () => {
          const scene = halfDead()
          scene.pause(faulty, seconds)
          scene.assertRemovedAfter(1, USUAL - 1)
        })

      for (const seconds of [9, 20])
        it(`gets the time of an election if ${who} is left out for ${seconds} s`, () => {
          const scene = halfDead()
          scene.lose(faulty)
          scene.live(seconds).quorum.resume(faulty)
          scene.quorum.until(() => scene.quorum.isQuorum(A, B, C))
          scene.assertRemovedAfter(long)
        })

      it(`gets the time of an election if ${who} calls one on command`, () => {
        const scene = halfDead()
        const { epoch } = scene.quorum.mon(B).state.quorum
        const command = parsedCommand({ prefix: 'quorum enter' })
        scene.quorum.happen(scene.quorum.mon(faulty), { _tag: 'AdminRequest', id: 1, command })
        scene.quorum.until(
          () => scene.quorum.isQuorum(A, B, C) && scene.quorum.mon(B).state.quorum.epoch > epoch,
        )
        scene.assertRemovedAfter(long)
      })

      it(`gets the time of an election if ${who} restarts at once, even after a stall`, () => {
        const scene = halfDead()
        scene.pause(faulty, 0)
        scene.restart(faulty)
        scene.assertRemovedAfter(long)
      })
    })

describe('a silent manager', () => {
  it('gets at most twice mon_mgr_beacon_grace after the loss of a monitor', () => {
    const scene = new Scene('mgr', B)
    scene.lose(A)
    scene.assertRemovedAfter(2 * USUAL)
  })

  it('gets mon_mgr_beacon_grace again when the missing monitor returns', () => {
    const scene = new Scene('mgr', B)
    scene.pause(C, USUAL - 1)
    scene.assertRemovedAfter(USUAL)
  })
})

for (const [type, longest] of [
  ['mds', CEPH_ELECTION + LONG],
  ['mgr', 2 * USUAL],
] as const)
  for (const [stalling, who] of [
    [C, 'a peon'],
    [A, 'the leader'],
  ] as const)
    describe(`while ${who} stalls every few seconds, a daemon of type ${type}${variantIf(type === 'mds' || stalling === C)}`, () => {
      const stall = (scene: Scene): void => {
        scene.pause(stalling, 1)
        scene.pass(4)
      }

      it('that is dead is removed as if there were no elections, but for the time of the stalls', () => {
        const scene = new Scene(type, B).live(LONG)
        for (let round = 0; scene.isListed(); round++) {
          assert.ok(round < 3, 'it is still listed')
          stall(scene)
        }
      })

      it('that is dead gets the longest grace of one election if that monitor restarts instead', () => {
        const scene = new Scene(type, B)
        const beganMs = scene.quorum.now
        while (scene.isListed()) {
          assert.ok(scene.quorum.now - beganMs < 3000 * longest, 'it is still listed')
          scene.restart(stalling)
          scene.pass(4)
        }
        assert.ok(scene.quorum.now - beganMs >= 1000 * longest)
      })

      it('is kept if it is heard once just before an election', () => {
        const scene = new Scene(type, B)
        for (let round = 0; round < longest / 2; round++) {
          stall(scene)
          scene.beacon(SILENT, B)
          scene.quorum.wait(50)
        }
        assert.ok(scene.isListed())
      })
    })
