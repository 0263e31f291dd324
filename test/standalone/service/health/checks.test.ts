import assert from 'node:assert/strict'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { addMon, monInfo } from '#ceph/map/mon-map/edit.ts'
import { EMPTY_MON_MAP, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { leaderHealth } from '#service/health/checks.ts'
import { testContext } from '#tools/harness/service/context.ts'

const CREATED_MS = Date.UTC(2026, 0, 1)

const codesAfter = (seconds: number): readonly string[] => {
  const monmap = ['a', 'b', 'c'].reduce<MonMap>((map, name) => addMon(map, monInfo(name, [])), {
    ...EMPTY_MON_MAP,
    created: utimeOfMs(CREATED_MS),
  })
  return [...leaderHealth(testContext({}, { monmap, now: CREATED_MS + 1000 * seconds })).keys()]
}

it('a missing monitor raises MON_DOWN only after the first minute of a cluster', () => {
  assert.ok(!codesAfter(60).includes('MON_DOWN'))
  assert.ok(codesAfter(61).includes('MON_DOWN'))
})
