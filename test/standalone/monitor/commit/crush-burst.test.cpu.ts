import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { CrushDraft } from '#ceph/map/crush/draft.ts'
import { largeMap, placeCommand } from '#tools/harness/simulated/large-cluster.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { startWithMap } from '../core/start-with-map.ts'

const OSDS = 320

const started = (size: number): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size, seed: 1 })
  startWithMap(quorum, largeMap(OSDS, 8))
  quorum.ask(0, { prefix: 'osd set', key: 'noout' })
  return quorum
}

const crushOf = (quorum: SimulatedQuorum) => quorum.mon(0).state.services.osdmap.map.crush

describe('changes of a large CRUSH map', () => {
  afterEach(() => mock.restoreAll())

  it('rebuild the shadow trees of device classes once, however many OSDs they name', () => {
    const quorum = started(1)
    const before = crushOf(quorum)
    const made = mock.method(CrushDraft.prototype, 'putBucket')
    const ids = ['0', '0', ...Array.from({ length: OSDS - 1 }, (_, i) => `${i + 1}`)]
    const removed = quorum.ask(0, { prefix: 'osd crush rm-device-class', ids })
    assert.match(removed.text, /^osd\.0 belongs to no class, done removing class of osd\(s\): 0,1,2,.*,319$/)
    assert.deepEqual([crushOf(quorum).classNames.size, made.mock.callCount()], [0, 0])
    const set = quorum.ask(0, { prefix: 'osd crush set-device-class', class: 'hdd', ids })
    assert.match(set.text, /^osd\.0 already set to class hdd\. .* set osd\(s\) 0,1,2,.*,319 to class 'hdd'$/)
    assert.deepEqual(crushOf(quorum).buckets, before.buckets)
    assert.equal(made.mock.callCount(), before.classBuckets.size)
  })

  it('update the sums once for a subtree, not once for each OSD', () => {
    const quorum = started(1)
    const raised = mock.method(CrushDraft.prototype, 'setWeight')
    assert.equal(quorum.ask(0, { prefix: 'osd crush reweight-subtree', name: 'default', weight: 3 }).code, 0)
    assert.equal(crushOf(quorum).buckets[0]!.weight, 3 * OSDS * 0x10000)
    assert.equal(raised.mock.callCount(), 0)
  })

  it('each take a separate step, even if they have waited together for a map version', () => {
    const quorum = started(3)
    const edits = mock.method(CrushDraft.prototype, 'done')
    let most = 0
    quorum.onStep = () => {
      most = Math.max(most, edits.mock.callCount())
      edits.mock.resetCalls()
    }
    const client = quorum.client(0)
    // They name a version of the map that does not exist yet.
    const version = quorum.mon(0).state.services.osdmap.lastCommitted + 1n
    const { fsid } = quorum.mon(0).state.config
    const tids = Array.from({ length: 40 }, (_, osd) => {
      const cmd = [JSON.stringify(placeCommand(osd, `new${osd}`))]
      return client.send({ _tag: 'MMonCommand', version, fsid, cmd, data: Buffer.alloc(0) })
    })
    quorum.wait(100)
    assert.equal(quorum.mon(0).state.waiters.size, tids.length)
    quorum.ask(0, { prefix: 'osd unset', key: 'noout' })
    quorum.until(() => tids.every((tid) => client.replies(tid)[0]?.result === 0))
    assert.equal([...crushOf(quorum).itemNames.values()].filter((name) => /^new\d+$/.test(name)).length, 40)
    assert.equal(most, 1)
  })
})

describe('a change that a CRUSH map cannot hold', () => {
  it('is refused, and the other changes that wait with it are applied', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1, options: { monclave_release: 'tentacle' } })
    const map = largeMap(16, 8)
    const typeNames = new Map([...map.crush.typeNames, [70_000, 'huge']])
    startWithMap(quorum, { ...map, crush: { ...map.crush, typeNames } })
    quorum.wait(10_000)
    const profile = ['k=2', 'm=1', 'crush-num-failure-domains=9999999999']
    assert.equal(quorum.ask(0, { prefix: 'osd erasure-code-profile set', name: 'wide', profile }).code, -22)
    const client = quorum.client(0)
    const tids = [
      { prefix: 'osd set', key: 'noout' },
      { prefix: 'osd crush add-bucket', name: 'one', type: 'huge' },
      { prefix: 'osd crush add-bucket', name: 'other', type: 'rack' },
    ].map((fields) => client.command(fields))
    quorum.until(() => tids.every((tid) => client.replies(tid).length > 0))
    assert.deepEqual(
      tids.slice(1).flatMap((tid) => client.replies(tid).map(({ result, text }) => [result, text])),
      [
        [-22, 'a crush map cannot have a bucket of type 70000; the range is 0 to 65535'],
        [0, 'added bucket other type rack to crush map'],
      ],
    )
  })
})
