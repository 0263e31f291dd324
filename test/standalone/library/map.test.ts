import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import * as map from '../../../src/library/map.ts'
import { fixture } from '../../fixture/fixture.ts'

const SEQUENCE = 'map/osdmap-sequence/'
const FULL = `${SEQUENCE}full.044.bin`

describe("Ceph's maps in the library", () => {
  const rewritten: Readonly<Record<string, (bytes: Buffer) => Buffer>> = {
    'map/monmap-create-trio.bin': (bytes) => map.encodeMonMap(map.decodeMonMap(bytes)),
    'map/mgr-1.bin': (bytes) => map.encodeMgrMap(map.decodeMgrMap(bytes)),
    'map/release-20/mdsmap-4.bin': (bytes) => map.encodeFsMap(map.decodeFsMap(bytes)),
    'map/crush/straw2.bin': (bytes) => map.encodeCrushMap(map.decodeCrushMap(bytes)),
    [FULL]: (bytes) => map.encodeOsdMap(map.decodeOsdMap(bytes)),
  }
  for (const [name, rewrite] of Object.entries(rewritten))
    it(`${name} is decoded, and encoded to the same bytes`, () => {
      assert.deepEqual(rewrite(fixture(name)), fixture(name))
    })

  it('the mdsmap of a file system can be encoded and decoded on its own', () => {
    const [fs] = map.decodeFsMap(fixture('map/release-20/mdsmap-4.bin')).filesystems.values()
    assert.deepEqual(map.decodeMdsMap(map.encodeMdsMap(fs!.mdsMap)), fs!.mdsMap)
  })

  it('incrementals lead from one epoch of the osdmap to the next', () => {
    const names = readdirSync(new URL(`../../fixture/${SEQUENCE}`, import.meta.url)).sort()
    const [first, ...others] = names.filter((name) => name.startsWith('inc.')).map((name) => SEQUENCE + name)
    let last = map.decodeOsdMap(map.decodeIncremental(fixture(first!)).fullmap)
    for (const name of others) {
      const incremental = map.decodeIncremental(fixture(name))
      const next = map.nextOsdMap(last, incremental)
      assert.deepEqual(map.encodeIncremental(incremental, next), fixture(name))
      assert.throws(() => map.nextOsdMap(next, incremental), map.MapError)
      last = next
    }
    assert.deepEqual(map.encodeOsdMap(last), fixture(FULL))
  })

  it('malformed bytes are rejected with the reason', () => {
    const damaged = Uint8Array.from(fixture(FULL)).fill(7, 100, 101)
    assert.throws(() => map.decodeOsdMap(damaged), map.MapError)
    assert.throws(
      () => map.decodeMonMap(new Uint8Array(3)),
      /^MapError: malformed monmap: truncated at byte 2/,
    )
  })

  // The group is what `osdmaptool MAP --test-map-object foo --pool 1` gives.
  it('placeOfObject finds the OSDs of an object', () => {
    const osdMap = map.decodeOsdMap(fixture('map/placement/osdmap.bin'))
    const name = osdMap.poolNames.get(1n)!
    const { pg, osds, primary } = map.placeOfObject(osdMap, name, 'foo')!
    const said = fixture('map/placement/pgs.txt').toString().split('\n')
    assert.match(said.find((line) => line.startsWith('1.6 ')) ?? '', /acting \(\[6,4,1\], p6\)$/)
    assert.deepEqual({ pg, osds, primary }, { pg: '1.6', osds: [6, 4, 1], primary: 6 })
    assert.equal(map.placeOfObject(osdMap, 'nowhere', 'foo'), undefined)
  })
})
