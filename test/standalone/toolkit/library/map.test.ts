import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { crc32c } from '#ceph/codec/crc32c.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { markedLike } from '#ceph/codec/unknown-fields.ts'
import { fixture } from '#test/fixture/fixture.ts'
import * as map from '#toolkit/library/map.ts'

const SEQUENCE = 'map/osdmap-sequence/'
const FULL = `${SEQUENCE}full.044.bin`

/** The offsets of the versioned structs that `decode` reads in `bytes`. */
const structOffsets = (bytes: Buffer, decode: (bytes: Buffer) => unknown): readonly number[] => {
  const offsets: number[] = []
  const original = Object.getOwnPropertyDescriptors(Reader.prototype).versioned
  Reader.prototype.versioned = function <A>(this: Reader, ...args: [number, (structV: number) => A]): A {
    const rest = this.peekRest()
    if (rest.buffer === bytes.buffer) offsets.push(rest.byteOffset - bytes.byteOffset)
    return original.value!.apply(this, args) as A
  }
  try {
    decode(bytes)
  } finally {
    Object.defineProperty(Reader.prototype, 'versioned', original)
  }
  return offsets.filter((at) => at >= 0 && at < bytes.length)
}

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

  const ofRelease20: typeof rewritten = {
    'whatif/20/monmap': (bytes) => map.encodeMonMap(map.decodeMonMap(bytes)),
    'map/release-20/mgr-1.bin': (bytes) => map.encodeMgrMap(map.decodeMgrMap(bytes)),
    'map/release-20/mdsmap-4.bin': (bytes) => map.encodeFsMap(map.decodeFsMap(bytes)),
    'whatif/20/osdmap': (bytes) => map.encodeOsdMap(map.decodeOsdMap(bytes)),
  }
  for (const [name, rewrite] of Object.entries(ofRelease20))
    it(`${name} is not encoded with a loss, whichever of its structs has a newer version`, () => {
      const bytes = Buffer.from(fixture(name))
      const offsets = structOffsets(bytes, rewrite)
      assert.ok(offsets.length > 0)
      for (const at of offsets) {
        const input = Buffer.from(bytes).fill(200, at, at + 1)
        if (name.endsWith('osdmap'))
          input.writeUInt32LE(crc32c(0xffff_ffff, input.subarray(0, -4)), input.length - 4)
        // A struct that is not written in its newest known version is then too short.
        assert.throws(() => rewrite(input), /^MapError: (this .* has fields of a newer Ceph|.*truncated)/)
      }
    })

  it('a CRUSH map with further fields is not encoded, alone or in an osdmap', () => {
    const osdMap = map.decodeOsdMap(fixture('whatif/20/osdmap'))
    const crush = map.decodeCrushMap(Buffer.concat([map.encodeCrushMap(osdMap.crush), Buffer.alloc(12)]))
    assert.throws(() => map.encodeCrushMap(crush), /newer Ceph/)
    assert.throws(() => map.encodeOsdMap({ ...osdMap, crush }), /newer Ceph/)
  })

  it('a map with newer fields can be read, but neither its copies nor its successors can be encoded', () => {
    const bytes = Buffer.from(fixture(FULL)).fill(200, 0, 1)
    bytes.writeUInt32LE(crc32c(0xffff_ffff, bytes.subarray(0, -4)), bytes.length - 4)
    const newer = map.decodeOsdMap(bytes)
    assert.deepEqual(
      map.encodeCrushMap(newer.crush),
      map.encodeCrushMap(map.decodeOsdMap(fixture(FULL)).crush),
    )
    assert.throws(() => map.encodeOsdMap({ ...newer, flags: 0 }), map.MapError)
    const incremental = { ...map.decodeIncremental(fixture(`${SEQUENCE}inc.044.bin`)), epoch: 45 }
    assert.throws(() => map.encodeOsdMap(map.nextOsdMap(newer, incremental)), /newer Ceph/)
    const marked = markedLike(incremental, newer)
    const next = map.nextOsdMap(map.decodeOsdMap(fixture(FULL)), marked)
    assert.throws(() => map.encodeOsdMap(next), /newer Ceph/)
    assert.throws(() => map.encodeIncremental(marked, map.decodeOsdMap(fixture(FULL))), /newer Ceph/)
  })

  it('the mdsmap of a file system can be encoded and decoded on its own', () => {
    const [fs] = map.decodeFsMap(fixture('map/release-20/mdsmap-4.bin')).filesystems.values()
    assert.deepEqual(map.decodeMdsMap(map.encodeMdsMap(fs!.mdsMap)), fs!.mdsMap)
  })

  it('incrementals lead from one epoch of the osdmap to the next', () => {
    const names = readdirSync(new URL(`../../../fixture/${SEQUENCE}`, import.meta.url)).sort()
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
