import assert from 'node:assert/strict'
import { toBytes } from '#ceph/codec/writer.ts'
import {
  addPastInterval,
  decodePastIntervals,
  encodePastIntervals,
  NO_PAST_INTERVALS,
} from '#service/osdmap/pg/creating-pgs/past-intervals.ts'
import { decoded } from '#tools/harness/decoded.ts'

describe('past intervals of a PG', () => {
  it('encode each OSD as a versioned pg_shard_t, as real OSDs require', () => {
    const acting = [{ osd: 2, shard: -1 }]
    const past = addPastInterval(NO_PAST_INTERVALS, { first: 8, last: 9, acting }, true)
    const bytes = toBytes((w) => encodePastIntervals(w, past))
    const shard = '0101' + '05000000' + '02000000' + 'ff'
    const epochs = '08000000' + '09000000'
    const interval = '0101' + '17000000' + epochs + '01000000' + shard
    const compact = '0101' + '38000000' + epochs + '01000000' + shard + '01000000' + interval
    assert.equal(bytes.toString('hex'), '0101' + '3f000000' + '02' + compact)
    assert.deepEqual(decoded(decodePastIntervals, bytes), past)
  })
})
