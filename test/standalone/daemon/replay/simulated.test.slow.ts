/** Recordings of simulated quorums under random faults, and of a large cluster, replay as recorded starting from any file. */
import assert from 'node:assert/strict'
import { countUpOsds } from '#ceph/map/osd-map/osd-map.ts'
import { startWithMap } from '#test/standalone/monitor/core/start-with-map.ts'
import { bootAt, largeMap, osdPeer } from '#tools/harness/simulated/large-cluster.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { assertReplays, type Life, lifeWatcher, livesOf, Recording } from '#tools/replay/recording.ts'
import { FaultRun } from '#tools/sim/fault-run.ts'
import { worldOf } from '#tools/sim/world.ts'

const assertAllReplay = (lives: readonly Life[], stepsPerFile: number): void => {
  const recordings = lives.map((life) => new Recording(life, { stepsPerFile, missChance: 0.1 }))
  const files = recordings.map((recording) => recording.files())
  for (const [i, ofLife] of files.entries()) assertReplays(ofLife, `process ${i}`)
  assert.ok(files.flat().length > lives.length + 5, 'too few files begin in the middle of a run')
  assert.ok(recordings.some(({ missCount }) => missCount > 0))
}

describe('the recording of a simulated quorum replays', () => {
  for (const kind of ['lease', 'copy', 'monmap'] as const)
    it(`under the faults of the world "${kind}"`, async () => {
      const run = new FaultRun(worldOf(kind, 1))
      const lives: Life[] = []
      run.watch(lifeWatcher(lives))
      await run.begin()
      for (let round = 0; round < 6; round++) await run.round()
      assertAllReplay(lives, 97)
    })

  it('while hundreds of OSDs of a thousand boot, and long outputs are produced', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 3, writeMsMax: [4, 4, 4] })
    const lives = livesOf(quorum)
    const map = () => quorum.mon(0).state.services.osdmap.map
    startWithMap(quorum, largeMap(1000, 64))
    quorum.until(() => quorum.isQuorum(0, 1, 2) && map().epoch > 0)
    quorum.ask(0, { prefix: 'osd down', ids: ['all'] })
    for (let osd = 0; osd < 200; osd++) {
      const client = quorum.client(osd % 3, osdPeer(osd))
      client.subscribe('osdmap', 1n)
      client.send(bootAt(map().epoch, osd))
      if (osd % 20 === 0) quorum.client(osd % 3).command({ prefix: 'osd dump', format: 'json' })
      quorum.wait(10)
    }
    quorum.until(() => countUpOsds(map()) === 200)
    assertAllReplay(lives, 97)
  })
})
