import assert from 'node:assert/strict'
import { pgKey, printPgKey } from '#ceph/codec/type/pg-key.ts'
import { osdMapBytes, osdMapOf } from '#ceph/map/osd-map/codec.ts'
import { OSD_WEIGHT_OUT } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { pgOfObject, placementOf, stableMod } from '#ceph/map/osd-map/placement.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { crushRuns } from '#tools/harness/crush-runs.ts'
import { placementLines, placementMap } from './placement-map.ts'
import { right } from './sequence.ts'

const printSet = (osds: readonly number[], primary: number): string => `([${osds.join(',')}], p${primary})`

const ourLines = (map: OsdMap): readonly string[] =>
  [...map.pools].flatMap(([pool, { pgNum }]) =>
    Array.from({ length: pgNum }, (_, seed) => {
      const key = pgKey({ pool, seed })
      const { up, upPrimary, acting, actingPrimary } = placementOf(map, key)
      return `${printPgKey(key)} up ${printSet(up, upPrimary)} acting ${printSet(acting, actingPrimary)}`
    }),
  )

describe('placementOf', () => {
  it('gives the same result as osdmaptool for every PG, with upmaps, affinities and overrides', () => {
    const map = right(osdMapOf(fixture('map/placement/osdmap.bin')))
    assert.deepEqual(osdMapBytes(placementMap()), fixture('map/placement/osdmap.bin'))
    const theirs = placementLines(fixture('map/placement/pgs.txt').toString())
    assert.equal(theirs.length, 64 + 32 + 12)
    assert.deepEqual(ourLines(map), theirs)
  })

  it('keeps both entries of an OSD that is mapped twice, when an affinity chooses the primary', () => {
    const pg = pgKey({ pool: 1n, seed: 3 })
    const map = { ...placementMap(), pgUpmap: new Map([[pg, [1, 2, 2]]]) }
    assert.deepEqual(placementOf(map, pg).up, [2, 1, 2])
  })

  it('gives no OSDs while all are out, and searches once for each pool', () => {
    const map = placementMap()
    const out = {
      ...map,
      osds: map.osds.map((osd) => ({ ...osd, weight: OSD_WEIGHT_OUT })),
      ...{ pgUpmap: new Map(), pgUpmapItems: new Map(), pgTemp: new Map(), primaryTemp: new Map() },
    }
    assert.equal(
      crushRuns(out.crush, () => ourLines(out)),
      out.pools.size,
    )
    // Like osdmaptool 16.2.15.
    const NONE = 2147483647
    for (const line of ourLines(out))
      assert.match(
        line,
        line.startsWith('2.')
          ? new RegExp(`up \\(\\[${NONE},${NONE},${NONE},${NONE}\\], p-1\\)`)
          : /up \(\[\], p-1\)/,
      )
  })

  it('gives no OSDs for a pool or a PG that does not exist', () => {
    const nowhere = { up: [], upPrimary: -1, acting: [], actingPrimary: -1 }
    assert.deepEqual(placementOf(placementMap(), pgKey({ pool: 9n, seed: 0 })), nowhere)
    assert.deepEqual(placementOf(placementMap(), pgKey({ pool: 3n, seed: 12 })), nowhere)
  })
})

describe('pgOfObject', () => {
  // Groups as `osdmaptool MAP --test-map-object NAME --pool 1` gives them.
  const OBJECTS = [
    ['foo', '1.6'],
    ['a', '1.18'],
    ['abcdefghijk', '1.c'],
    ['abcdefghijkl', '1.25'],
    ['abcdefghijklm', '1.31'],
    ['rbd_data.1234.0000000000000001', '1.13'],
    ['é', '1.1'],
  ] as const
  for (const [name, pg] of OBJECTS)
    it(`puts '${name}' into ${pg}`, () => {
      assert.equal(printPgKey(pgOfObject(placementMap(), 1n, name)!), pg)
    })

  it('hashes the namespace together with the name, and the locator key instead of the name', () => {
    const map = placementMap()
    assert.notEqual(pgOfObject(map, 1n, 'foo', 'ns'), pgOfObject(map, 1n, 'foo'))
    assert.equal(pgOfObject(map, 1n, 'bar', '', 'foo'), pgOfObject(map, 1n, 'foo'))
    assert.equal(pgOfObject(map, 9n, 'foo'), undefined)
  })
})

describe('stableMod', () => {
  it('moves hashes only to the new PGs when 8 PGs become 12', () => {
    for (let x = 0; x < 64; x++)
      assert.ok(stableMod(x, 12) === stableMod(x, 8) || stableMod(x, 12) === stableMod(x, 8) + 8)
  })

  it('accepts hashes with the highest bit set', () => {
    assert.equal(stableMod(0xffffffff, 0x80000000), 0x7fffffff)
    assert.equal(stableMod(0xffffffff, 1), 0)
  })
})
