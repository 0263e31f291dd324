/** Snapshots that a metadata server removes, and what OSDs that missed maps learn of purged ones. */
import assert from 'node:assert/strict'
import { POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { MRemoveSnaps } from '#ceph/message/remove-snaps.ts'
import { INITIAL_MGRSTAT_STATE } from '#service/mgrstat/state.ts'
import { type Harness, testOptions } from '#tools/harness/service/context.ts'
import { sessionOf, withOsdsUp } from '#tools/harness/service/osds.ts'

const removal = (pool: number, ...ids: readonly bigint[]): MRemoveSnaps => ({
  _tag: 'MRemoveSnaps',
  version: 0n,
  snaps: new Map([[pool, ids]]),
})

const withPools = (...pools: readonly string[]): Harness<'osdmap'> => {
  const harness = withOsdsUp(1)
  for (const pool of pools)
    harness.command({ prefix: 'osd pool create', pool, pg_num: 1, size: 1, yes_i_really_mean_it: true })
  return harness
}

describe('snapshots that a metadata server removes', () => {
  it('are queued for trimming by the OSDs, and the sender gets a reply', () => {
    const harness = withPools('p')
    const asked = removal(1, 3n, 4n, 7n)
    const [reply] = harness.message(asked)
    assert.ok(reply?._tag === 'Reply' && reply.message._tag === 'MRemoveSnaps')
    assert.deepEqual(reply.message.snaps, asked.snaps)
    const { map } = harness.state
    assert.deepEqual(map.removedSnapsQueue.get(1n), [
      [3n, 2n],
      [7n, 1n],
    ])
    const pool = map.pools.get(1n)
    assert.equal(pool?.snapSeq, 7n)
    assert.equal(pool.flags & POOL_FLAG.SELFMANAGED_SNAPS, POOL_FLAG.SELFMANAGED_SNAPS)
    harness.message(removal(1, 3n, 7n))
    assert.equal(harness.state.map, map)
  })

  it('leave the map after their pool, which no OSD reports any more', () => {
    const harness = withPools('p', 'q')
    for (const pool of [1, 2]) harness.message(removal(pool, 3n))
    harness.context = { ...harness.context, options: testOptions({ mon_allow_pool_delete: 'true' }) }
    harness.command({ prefix: 'osd pool rm', pool: 'p', pool2: 'p', yes_i_really_really_mean_it: true })
    harness.tick()
    assert.deepEqual([...harness.state.map.removedSnapsQueue], [[2n, [[3n, 1n]]]])
  })

  it('are ignored in a pool that has pool snapshots', () => {
    const harness = withPools('p')
    harness.command({ prefix: 'osd pool mksnap', pool: 'p', snap: 's' })
    const { map } = harness.state
    assert.equal(harness.message(removal(1, 3n))[0]?._tag, 'Reply')
    assert.equal(harness.state.map, map)
  })

  it('are removed although another in the same message is impossible', () => {
    const many = (pool: number, id: bigint): MRemoveSnaps => ({
      ...removal(1, 3n),
      snaps: new Map([
        [1, [3n]],
        [pool, [id]],
      ]),
    })
    for (const message of [many(9, 3n), many(-1, 3n), many(2, 0n), many(2, (1n << 64n) - 2n)]) {
      const harness = withPools('p', 'q')
      assert.equal(harness.message(message)[0]?._tag, 'Reply')
      assert.deepEqual([...harness.state.map.removedSnapsQueue], [[1n, [[3n, 1n]]]])
    }
  })
})

describe('an OSD that missed maps', () => {
  const ask = (harness: Harness<'osdmap'>, start: number, last: number) => {
    const [reply] = harness.message({ _tag: 'MMonGetPurgedSnaps', version: 0n, start, last }, sessionOf(0))
    assert.ok(reply?._tag === 'Reply' && reply.message._tag === 'MMonGetPurgedSnapsReply')
    const { purgedSnaps, last: until } = reply.message
    return { purgedSnaps: [...purgedSnaps], until }
  }

  it('gets the snapshots that were purged in the epochs that it asks for', () => {
    const harness = withPools('p')
    harness.message(removal(1, 3n, 4n))
    const { digest } = INITIAL_MGRSTAT_STATE
    const reported = { ...digest, purgedSnaps: new Map([[1n, [[3n, 2n]]] as const]) }
    const mgrstat = { ...INITIAL_MGRSTAT_STATE, digest: reported }
    harness.context = { ...harness.context, services: { ...harness.context.services, mgrstat } }
    harness.tick()
    const { epoch, removedSnapsQueue } = harness.state.map
    assert.equal(removedSnapsQueue.size, 0)
    const purged = [[epoch, new Map([[1n, [[3n, 2n]]]])]]
    assert.deepEqual(ask(harness, 1, epoch + 1), { purgedSnaps: purged, until: epoch })
    assert.deepEqual(ask(harness, epoch, epoch), { purgedSnaps: purged, until: epoch })
    assert.deepEqual(ask(harness, 1, epoch - 1), { purgedSnaps: [], until: epoch - 1 })
    assert.deepEqual(ask(harness, epoch + 1, epoch + 2), { purgedSnaps: [], until: epoch })
  })
})

describe('purged snapshots', () => {
  it('leave the map in chunks of mon_max_snap_prune_per_epoch, also within a pool', () => {
    const harness = withPools('p')
    harness.message(removal(1, 2n, 4n, 6n, 8n, 10n))
    const { digest } = INITIAL_MGRSTAT_STATE
    const purged = [2n, 4n, 6n, 8n, 10n].map((id) => [id, 1n] as const)
    const mgrstat = { ...INITIAL_MGRSTAT_STATE, digest: { ...digest, purgedSnaps: new Map([[1n, purged]]) } }
    const options = testOptions({ mon_max_snap_prune_per_epoch: '2' })
    harness.context = { ...harness.context, options, services: { ...harness.context.services, mgrstat } }
    harness.tick()
    assert.deepEqual(harness.state.map.removedSnapsQueue.get(1n), purged.slice(2))
  })
})
