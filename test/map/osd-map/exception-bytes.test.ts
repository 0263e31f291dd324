import assert from 'node:assert/strict'
import { type PgKey, pgKey } from '../../../src/codec/type/pg-key.ts'
import { encoded } from '../../../src/codec/writer.ts'
import { exceptionBytes, noteChangedGroups } from '../../../src/map/osd-map/exception-bytes.ts'
import { encodeOsdList, encodePgOsds } from '../../../src/map/osd-map/field-codec.ts'
import { Random } from '../../paxos/random.ts'

describe('the bytes of temporary mappings', () => {
  it('are those of a whole encoding, though only the changed ones are encoded', () => {
    const random = new Random(1)
    let map = new Map<PgKey, readonly number[]>()
    for (let epoch = 0; epoch < 500; epoch++) {
      const next = new Map(map)
      const changed = Array.from({ length: random.pick([1, 3, 100]) }, () =>
        pgKey({ pool: BigInt(random.below(3)), seed: random.below(100) }),
      )
      for (const pg of changed)
        if (random.chance(0.4)) next.delete(pg)
        else
          next.set(
            pg,
            Array.from({ length: random.below(4) }, () => epoch),
          )
      noteChangedGroups(map, next, changed)
      let count = 0
      const bytes = exceptionBytes(next, (w, osds) => {
        count++
        encodeOsdList(w, osds)
      })
      assert.deepEqual(
        bytes,
        encoded((w) => encodePgOsds(w, next)),
      )
      assert.ok(count <= changed.length)
      map = next
    }
  })
})
