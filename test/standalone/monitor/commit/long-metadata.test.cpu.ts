/** Commands that show the metadata of all OSDs. The tests count the entries that a step reads from the disk. */
import assert from 'node:assert/strict'
import { STEP_ITEMS_MAX } from '#base/work.ts'
import { encodeStringMap } from '#ceph/codec/type/string-map.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { ERRNO } from '#ceph/errno.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { combinedKey } from '#ceph/store/key.ts'
import { put } from '#ceph/store/transaction.ts'
import { bootAt, largeMap, osdPeer } from '#tools/harness/simulated/large-cluster.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { startWithMap } from '../core/start-with-map.ts'

const OSDS = 4000
/** As many as the work of a step allows. */
const READ_MAX = 2 * (STEP_ITEMS_MAX + 2)
const VERSIONS = { prefix: 'osd versions', format: 'json' }
const COUNTED = { odd: OSDS / 2, even: OSDS / 2 }

const fieldsOf = (osd: number) => ({
  ceph_version: osd % 2 === 0 ? 'even' : 'odd',
  hostname: `host${osd >> 3}`,
  ceph_release: osd % 1999 === 0 ? 'pacific' : 'quincy',
})

const clusterOf = (missChance = Number.MIN_VALUE): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 1, missChance })
  const metadata = Array.from({ length: OSDS }, (_, osd) =>
    put(
      'osd_metadata',
      `${osd}`,
      toBytes((w) => encodeStringMap(w, new Map(Object.entries(fieldsOf(osd))))),
    ),
  )
  startWithMap(quorum, largeMap(OSDS, 8), metadata)
  quorum.ask(0, { prefix: 'osd set', key: 'noout' })
  return quorum
}

const outputOf = (quorum: SimulatedQuorum, command: Readonly<Record<string, unknown>>): unknown => {
  const client = quorum.client(0)
  const tid = client.command(command)
  quorum.until(() => client.replies(tid).length > 0)
  return JSON.parse(client.replies(tid)[0]?.data.toString() ?? '')
}

const inChunks = <A>(quorum: SimulatedQuorum, name: string, run: () => A): A => {
  const reads = [0]
  quorum.mon(0).disk.evicted = (key) => {
    if (key.startsWith('osd_metadata')) reads.push((reads.pop() ?? 0) + 1)
    return false
  }
  quorum.onStep = () => reads.push(0)
  const result = run()
  const [all, most] = [reads.reduce((sum, count) => sum + count), Math.max(...reads)]
  assert.ok(all >= OSDS && most <= READ_MAX, `${name} reads ${all} entries, ${most} in one step`)
  return result
}

describe('the metadata of thousands of OSDs', () => {
  it('is read in chunks by every command that shows it', () => {
    const quorum = clusterOf()
    for (const prefix of [
      'versions',
      'osd versions',
      'osd count-metadata',
      'osd metadata',
      'osd numa-status',
      'node ls',
      'report',
    ]) {
      inChunks(quorum, prefix, () => outputOf(quorum, { prefix, property: 'hostname', format: 'json' }))
    }
  })

  it('is read in chunks before a release is required, and again for an OSD that has booted since', () => {
    const quorum = clusterOf()
    const sure = { release: 'quincy', yes_i_really_mean_it: true }
    assert.equal(quorum.ask(0, { prefix: 'mon set-min-release', ...sure }).code, 0)
    quorum.wait(20_000)
    const prefix = 'osd require-osd-release'
    const require = () => quorum.ask(0, { prefix, ...sure })
    assert.match(
      inChunks(quorum, prefix, require).text,
      /: osd\.0 \(pacific\), osd\.1999 \(pacific\), osd\.3998 \(pacific\)$/,
    )
    quorum.ask(0, { prefix: 'osd down', ids: ['0', '1999', '3998'] })
    const { map } = quorum.mon(0).state.services.osdmap
    const boot = { ...bootAt(map.epoch, 1999), metadata: new Map([['ceph_release', 'quincy']]) }
    quorum.client(0, osdPeer(1999)).send(boot)
    quorum.until(() => osdIsUp(quorum.mon(0).state.services.osdmap.map, 1999))
    assert.equal(require().code, 0)
  })

  it('is complete and in the order of the ids, although reads miss the cache', () => {
    const quorum = clusterOf(0.002)
    const expected = Array.from({ length: OSDS }, (_, id) => ({ id, ...fieldsOf(id) }))
    assert.deepEqual(outputOf(quorum, { prefix: 'osd metadata', format: 'json' }), expected)
    assert.deepEqual(outputOf(quorum, VERSIONS), COUNTED)
  })

  it('fails only its command when a later chunk cannot be read', () => {
    const quorum = clusterOf()
    const { damaged } = quorum.mon(0).disk
    damaged.add(combinedKey('osd_metadata', '990'))
    assert.equal(quorum.ask(0, VERSIONS).code, -ERRNO.EIO)
    damaged.clear()
    assert.deepEqual(outputOf(quorum, VERSIONS), COUNTED)
  })
})
