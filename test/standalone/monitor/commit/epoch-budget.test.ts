/** A burst of osdmap changes is committed at once, and a sustained load gets Ceph's pace. */
import assert from 'node:assert/strict'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import { backlogOf } from '#monitor/detection/peer/pace.ts'
import { clientAddrsOf, largeMap, osdPeer } from '#tools/harness/simulated/large-cluster.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { startWithMap } from '../core/start-with-map.ts'

/** So long that an account gains next to nothing during a burst. */
const INTERVAL_MS = 60_000
const PROMPT_MS = 100

class Scene {
  readonly quorum: SimulatedQuorum
  private commands = 0

  constructor(osds: number, options: Readonly<Record<string, string>> = {}) {
    const all = { paxos_propose_interval: String(INTERVAL_MS / 1000), mon_osd_min_up_ratio: '0', ...options }
    this.quorum = new SimulatedQuorum({ size: 1, seed: 1, writeMsMax: [2], options: all })
    startWithMap(this.quorum, largeMap(osds, 0))
    this.quorum.until(() => this.quorum.mon(0).state.areServicesActive)
    this.quorum.wait(1000)
  }

  get map() {
    return this.quorum.mon(0).state.services.osdmap.map
  }

  /** Sends a command, by default one that changes only the osdmap. Returns whether it has its reply. */
  send(
    fields: Record<string, unknown> = {
      prefix: ++this.commands % 2 === 1 ? 'osd set' : 'osd unset',
      key: 'noscrub',
    },
  ): () => boolean {
    const client = this.quorum.client(0)
    const tid = client.command(fields)
    return () => client.replies(tid)[0]?.result === 0
  }

  /** Sends commands one after the other until one has to wait, and returns the number of the others. */
  burst(most = 600): number {
    let count = 0
    while (count < most && this.quorum.waitFor(this.send(), PROMPT_MS)) count++
    return count
  }

  /** Reports that an OSD refuses connections. Returns whether it is down. */
  report(osd: number): () => boolean {
    const { epoch, fsid } = this.map
    this.quorum.client(0, osdPeer(0)).send({
      ...{
        _tag: 'MOSDFailure',
        version: 0n,
        fsid,
        epoch,
        targetOsd: osd,
        targetAddrs: clientAddrsOf(this.map, osd),
      },
      ...{ flags: OSD_FAILURE.FAILED | OSD_FAILURE.IMMEDIATE, failedForSeconds: 0 },
    })
    return () => !osdIsUp(this.map, osd)
  }
}

describe('the budget of osdmap epochs', () => {
  it('allows a burst of 500 in a small cluster, and any number if it is off', () => {
    assert.equal(new Scene(3).burst(), 500)
    assert.equal(new Scene(3, { monclave_limit_epochs: 'false' }).burst(520), 520)
  })

  describe('of a thousand OSDs', () => {
    let scene: Scene
    let burst: number
    beforeEach(() => {
      scene = new Scene(1000)
      burst = scene.burst()
    })

    it('allows a burst of 20 MiB of full maps', () => {
      assert.equal(burst, Math.floor((2 ** 20 * 20) / osdMapBytes(scene.map).length))
    })

    it('then gives all that has waited one epoch in each interval', () => {
      const { quorum } = scene
      for (const _interval of [1, 2]) {
        const { epoch } = scene.map
        const replies = Array.from({ length: 20 }, () => scene.send())
        quorum.wait(INTERVAL_MS - 2000)
        assert.deepEqual([scene.map.epoch, backlogOf(quorum.mon(0).state)], [epoch, 0])
        quorum.until(() => replies.every((hasReply) => hasReply()), 2000 + PROMPT_MS)
        assert.equal(scene.map.epoch, epoch + 1)
      }
    })

    it('delays no other service, no refusal and no change of several services', () => {
      const { quorum } = scene
      quorum.until(scene.send({ prefix: 'config-key set', key: 'k', val: 'v' }), PROMPT_MS)
      quorum.until(scene.send({ prefix: 'osd in', ids: ['1'] }), PROMPT_MS)
      quorum.until(scene.report(1), PROMPT_MS)
      quorum.until(scene.send({ prefix: 'osd purge-actual', id: 1, yes_i_really_mean_it: true }), PROMPT_MS)
    })

    it("leaves the OSDs' account full, whose epochs take the waiting commands along", () => {
      const hasReply = scene.send()
      scene.quorum.wait(PROMPT_MS)
      scene.quorum.until(scene.report(1), PROMPT_MS)
      scene.quorum.until(hasReply, PROMPT_MS)
    })

    it('lets a failure report wait at most one interval after the last epoch of OSDs', () => {
      let osd = 1
      while (scene.quorum.waitFor(scene.report(osd), PROMPT_MS)) osd++
      assert.equal(osd - 1, burst)
      scene.quorum.until(() => !osdIsUp(scene.map, osd), INTERVAL_MS)
    })

    it("keeps the order of a client's commands, although a later one would need no epoch", () => {
      const client = scene.quorum.client(0)
      const tids = ['out', 'in'].map((verb) => client.command({ prefix: `osd ${verb}`, ids: ['1'] }))
      scene.quorum.until(
        () => tids.every((tid) => client.replies(tid).length > 0),
        2 * INTERVAL_MS + PROMPT_MS,
      )
      assert.deepEqual(
        tids.map((tid) => client.replies(tid)[0]?.text),
        ['marked out osd.1. ', 'marked in osd.1. '],
      )
    })
  })
})
