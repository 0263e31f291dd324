import assert from 'node:assert/strict'
import { defaultCrushMap } from '#ceph/map/crush/default-map.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { emptyOsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { EMPTY_POOL } from '#ceph/map/osd-map/pool.ts'
import { dataChunksOf } from '#service/osdmap/erasure/erasure-code.ts'

const CASES: readonly (readonly [what: string, profile: Record<string, string>, chunks: number])[] = [
  ['k of jerasure', { plugin: 'jerasure', k: '3', m: '2' }, 3],
  ['k of lrc', { plugin: 'lrc', k: '4', m: '2', l: '3' }, 4],
  ['the mapping of an lrc profile without k', { plugin: 'lrc', mapping: 'DD_', layers: '[["DDc", ""]]' }, 2],
  ['k of an unknown plugin', { plugin: 'other', k: '5' }, 5],
  ['min_size, if an unknown plugin has no k', { plugin: 'other' }, 8],
]

describe('the number of data chunks of a pool', () => {
  for (const [what, profile, chunks] of CASES)
    it(`follows from ${what}`, () => {
      const erasureCodeProfiles = new Map([['own', new Map(Object.entries(profile))]])
      const pool = { ...EMPTY_POOL, type: POOL_TYPE.erasure, minSize: 9, erasureCodeProfile: 'own' }
      assert.equal(dataChunksOf({ ...emptyOsdMap(defaultCrushMap()), erasureCodeProfiles }, pool), chunks)
    })
})
