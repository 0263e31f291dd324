/** `down` and `up` for machines, with all that runs on them. OSD n of the recorded cluster is in the bucket of host n % 4. */
import assert from 'node:assert/strict'
import { packAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { fsDumpFile, hostnamesFile, type Snapshot } from '#toolkit/whatif/dumps.ts'
import { settingsOf } from '#toolkit/whatif/input/config.ts'
import { addrsOfJson } from '#toolkit/whatif/input/osdmap-json.ts'
import { printWhatifResult } from '#toolkit/whatif/print.ts'
import { PG_STATES } from '#toolkit/whatif/statistics.ts'
import { surveyFailures } from '#toolkit/whatif/survey.ts'
import {
  CLEAR,
  judged,
  predicted,
  recorded,
  rehearsed,
  replicated,
  right,
  settled,
  withMonitors,
  withStats,
} from './recorded.ts'

const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value))

/** `numbers` has the last byte of each bucket's address. */
const withAddresses = (numbers: readonly number[], snapshot = replicated()): Snapshot => {
  const osds = snapshot.map.osds.map((osd, id) => {
    const addrs = packAddrs(addrsOfJson(undefined, `198.51.100.${numbers[id % 4]!}:6800/1`))
    return { ...osd, clientAddrs: addrs, clusterAddrs: addrs }
  })
  return withMonitors({ ...snapshot, map: { ...snapshot.map, osds } }, ['a', 'b', 'c'])
}

const withHostnames = (nodes: readonly string[], others: readonly object[] = []): Snapshot => {
  const osds = [...Array(8).keys()].map((id) => ({ id, hostname: nodes[id % 4] }))
  const { hostnames } = recorded({ 'hostnames.json': hostnamesFile([json(osds), json(others)]) })
  return { ...withAddresses([0, 1, 2, 3]), hostnames }
}

const upOsds = (line: string, snapshot: Snapshot): readonly number[] =>
  predicted(line, { snapshot }).osds.flatMap(({ id, up }) => (up ? id : []))

describe('a machine', () => {
  it('stops with all its buckets, which its name or its address shows', () => {
    for (const snapshot of [
      { ...withAddresses([1, 1, 2, 3]), hostnames: new Map([['osd.3', 'host3']]) },
      withHostnames(['n1', 'n1.example.com', 'n2', 'n3']),
    ]) {
      assert.deepEqual(upOsds('down host0', snapshot), [2, 3, 6, 7])
      assert.match(predicted('down host0', { snapshot }).caveats.join(), /stop together: host0 \+ host1/)
      const { failures } = right(surveyFailures(snapshot, 'host', { settings: [], now: 0 }))
      assert.deepEqual(
        failures.flatMap(({ name, ioVerdict }) => (ioVerdict === 'available' ? name : [])).sort(),
        ['host2', 'host3'],
      )
    }
  })

  it('stands for several in a test cluster, unless all buckets have its name', () => {
    const snapshot = withHostnames(['n', 'n', 'n', 'n'])
    assert.equal(upOsds('down host0', snapshot).length, 6)
    assert.match(predicted('down host0', { snapshot }).caveats.join(), /Assumed: this is a test cluster/)
    const renamed = settled(
      [0, 1, 2, 3].map((n) => `osd crush rename-bucket host${n} n-${n}`).join(' then '),
      { snapshot },
    )
    assert.deepEqual(upOsds('down n-0', renamed), [])
  })

  it('is told from others by the domain of its name, and may be named instead of a bucket', () => {
    for (const nodes of [
      ['n.east', 'n.west', 'n2', 'n3'],
      ['10.0.0.1', '10.0.0.2', 'n2', 'n3'],
    ])
      assert.deepEqual(upOsds(`down ${nodes[0]!}`, withHostnames(nodes)), [1, 2, 3, 5, 6, 7])
  })

  it('takes its monitors with it', () => {
    const on = (...nodes: readonly string[]) => ({
      snapshot: withHostnames(
        ['n0', 'n1', 'n2', 'n3'],
        nodes.map((hostname, i) => ({ name: 'abc'[i], addrs: '', hostname })),
      ),
    })
    judged('down host0', /^unavailable.*quorum/, on('n0', 'n0', 'n1'))
    judged('orch host maintenance enter host0', /^unavailable.*quorum/, on('n0', 'n0', 'n1'))
    judged('down m', /^unavailable.*quorum/, on('m', 'm', 'n1'))
    judged('down host0 then down mon.b', /^unavailable.*quorum/, on('n0', 'n2', 'n1'))
    judged('down host0 then up host0 then down m', CLEAR, on('n0', 'm', 'n1'))
    assert.match(
      predicted('down host0', on()).caveats.join(),
      /Assumed .* on different ones: mon.a, mon.b, mon.c/,
    )
  })

  it('takes its MDSs with it', () => {
    const mds = (name: string, host: number, more = {}) => ({
      name,
      rank: 0,
      state: 'up:active',
      addr: `198.51.100.${host}:6801/1`,
      ...more,
    })
    const served = (info: readonly object[], standbys: readonly object[] = [], flags = 0) => {
      const mdsmap = {
        fs_name: 'f',
        metadata_pool: 2,
        data_pools: [2],
        flags,
        info: Object.fromEntries(info.entries()),
      }
      const { fsDump } = recorded({
        'fs-dump.json': fsDumpFile(json({ filesystems: [{ id: 1, mdsmap }], standbys })),
      })
      return { snapshot: { ...withHostnames(['host0', 'host1', 'host2', 'host3']), fsDump } }
    }
    const LOST = /^unavailable; file system f loses an MDS/
    judged('down host0', LOST, served([mds('x', 0)]))
    judged('down host1', CLEAR, served([mds('x', 0)]))
    judged('down host0', CLEAR, served([mds('x', 0)], [mds('y', 1)]))
    judged('down host0', CLEAR, served([mds('x', 0), mds('y', 1, { state: 'up:standby-replay' })]))
    judged('down host0', LOST, served([mds('x', 0)], [mds('y', 0)]))
    judged('down host0', LOST, served([mds('x', 0), mds('z', 0, { rank: 1 })], [mds('y', 1)]))
    judged('down host0', LOST, served([mds('x', 0)], [mds('y', 1)], 1))
    judged('down host0', /^cannot_tell.*MDSs of unknown location/, served([mds('f-a', 50)]))
    judged('down host0', CLEAR, served([mds('f-a', 50), mds('f-b', 51, { state: 'up:standby-replay' })]))
    const fileSystems = [{ metadata_pool_id: 2, data_pool_ids: [2] }]
    judged('down host0', /^cannot_tell; the MDSs are unknown/, { snapshot: { ...replicated(), fileSystems } })
  })

  it('needs others that report its failure', () => {
    const asked = (count: number) => ({
      snapshot: replicated(),
      settings: [['mon_osd_min_down_reporters', String(count)] as const],
    })
    judged('down host0', CLEAR, asked(3))
    judged('down host0', /^cannot_tell; after a loss of power/, asked(4))
    judged('down 0 4 then down host0', CLEAR, asked(4))
  })

  it("needs reporters in as many subtrees as the cluster's own options demand", () => {
    const settings = settingsOf([{ section: 'mon', name: 'mon_osd_reporter_subtree_level', value: 'root' }])
    judged('down host0', /^cannot_tell; .* OSDs of 2 roots/, { snapshot: { ...replicated(), settings } })
  })

  it('starts without the OSDs that had failed before it stopped', () => {
    const snapshot = replicated('down osd.4 then out osd.4')
    for (const line of ['down host0 then up host0', 'up host0', 'down osd.4 then up osd.4'])
      assert.deepEqual(upOsds(line, snapshot), [0, 1, 2, 3, 5, 6, 7], line)
    assert.equal(upOsds('up osd.4', snapshot).length, 8)
    assert.equal(upOsds('up host0', settled('down host0', { snapshot })).length, 7)
    assert.equal(upOsds('up host0', replicated('down host0')).length, 8)
  })

  it('does not bring back PGs whose newest writes are on another, and the last line says so', () => {
    const stopped = replicated('osd pool set replicated size 2 then down host0 then down host1 host2 host3')
    for (const snapshot of [
      stopped,
      { ...stopped, statistics: undefined },
      withStats(stopped, { state: PG_STATES.down }),
    ]) {
      assert.equal(predicted('up host0', { snapshot }).pool('replicated').conditions.at_once.down, 32)
      assert.match(
        printWhatifResult(rehearsed('up host0', { snapshot })),
        /^No further .* ALREADY: 32 PGs are inactive.*$/m,
      )
      assert.deepEqual(predicted('up host1 host2 host3', { snapshot }).unavailable_already, [])
    }
  })
})
