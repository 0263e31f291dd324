/** pg_num goes down by one placement group at a time, when the PG is ready; impossible merges change nothing. */
import assert from 'node:assert/strict'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import type { MOSDPGReadyToMerge } from '#ceph/message/osd-pg-ready-to-merge.ts'
import type { Harness } from '#tools/harness/service/context.ts'
import { bootOf, peerOf, sessionOf, withOsdsUp } from '#tools/harness/service/osds.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const POOL = 1n

const poolOf = ({ state }: Harness<'osdmap'>): Pool => {
  const pool = state.map.pools.get(POOL)
  assert.ok(pool)
  return pool
}

const readyOf = (
  { epoch }: OsdMap,
  seed: number,
  changes: Partial<MOSDPGReadyToMerge> = {},
): MOSDPGReadyToMerge => ({
  _tag: 'MOSDPGReadyToMerge',
  version: BigInt(epoch),
  pg: { pool: POOL, seed },
  sourceVersion: { version: 7n, epoch: 3 },
  targetVersion: { version: 8n, epoch: 4 },
  lastEpochStarted: 5,
  lastEpochClean: 6,
  ready: true,
  ...changes,
})

/** A pool of four groups, the last of which is to be merged. */
const withMergePending = (): Harness<'osdmap'> => {
  const harness = withOsdsUp(1)
  harness.command({ prefix: 'osd pool create', pool: 'p', pg_num: 4, size: 1, yes_i_really_mean_it: true })
  for (let seed = 0; seed < 4; seed++)
    harness.message({ _tag: 'MOSDPGCreated', version: 1n, pg: { pool: POOL, seed } }, sessionOf(0))
  for (const variable of ['pgp_num_actual', 'pg_num_actual']) {
    const set = { prefix: 'osd pool set', pool: 'p', var: variable, val: '3' }
    assert.equal(harness.command(set).code, 0)
  }
  return harness
}

const tags = (effects: ReturnType<Harness<'osdmap'>['message']>): readonly string[] =>
  effects.map((effect) => effect._tag)

describe('the merge of PGs', () => {
  it('waits until the PG is ready', () => {
    const { pgNum, pgNumPending } = poolOf(withMergePending())
    assert.deepEqual([pgNum, pgNumPending], [4, 3])
  })

  it('takes place when the PG is ready, and records the last versions of both PGs', () => {
    const harness = withMergePending()
    assert.deepEqual(tags(harness.message(readyOf(harness.state.map, 3), sessionOf(0))), ['SendOsdmaps'])
    const { epoch } = harness.state.map
    const { pgNum, pgNumPending, lastChange, lastPgMergeMeta } = poolOf(harness)
    assert.deepEqual([pgNum, pgNumPending, lastChange], [3, 3, epoch])
    assert.deepEqual(lastPgMergeMeta, {
      sourcePg: { pool: POOL, seed: 3 },
      readyEpoch: epoch,
      lastEpochStarted: 5,
      lastEpochClean: 6,
      sourceVersion: { version: 7n, epoch: 3 },
      targetVersion: { version: 8n, epoch: 4 },
    })
  })

  for (const [mon, role] of ['the leader', 'a peon'].entries())
    it(`gives clients paxos_propose_interval to acknowledge their backoffs, if the OSD tells ${role}`, () => {
      const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
      const pgNum = () => quorum.mon(0).state.services.osdmap.map.pools.get(POOL)?.pgNum
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(0, 1, 2))
      quorum.ask(0, { prefix: 'osd create' })
      const osd = quorum.client(mon, peerOf(0))
      osd.send(bootOf(0))
      quorum.ask(0, { prefix: 'osd pool create', pool: 'p', pg_num: 2 })
      for (const seed of [0, 1]) osd.send({ _tag: 'MOSDPGCreated', version: 1n, pg: { pool: POOL, seed } })
      quorum.wait(20_000)
      for (const name of ['pgp_num_actual', 'pg_num_actual'])
        quorum.ask(0, { prefix: 'osd pool set', pool: 'p', var: name, val: '1' })
      const sentMs = quorum.now
      osd.send(readyOf(quorum.mon(0).state.services.osdmap.map, 1))
      quorum.ask(0, { prefix: 'osd set', key: 'noout' })
      quorum.wait(sentMs + 950 - quorum.now)
      assert.equal(pgNum(), 2)
      quorum.wait(200)
      assert.equal(pgNum(), 1)
    })

  it('is cancelled when the PG cannot become ready', () => {
    const harness = withMergePending()
    harness.message(readyOf(harness.state.map, 3, { ready: false }), sessionOf(0))
    const { pgNum, pgNumPending } = poolOf(harness)
    assert.deepEqual([pgNum, pgNumPending], [4, 4])
  })

  for (const isCancelled of [false, true])
    it(`${isCancelled ? 'ignores' : 'takes'} a report from before a second announcement, if it was ${isCancelled ? '' : 'not '}cancelled in between`, () => {
      const harness = withMergePending()
      const report = readyOf(harness.state.map, 3)
      if (isCancelled) harness.message({ ...report, ready: false }, sessionOf(0))
      for (let i = 0; i < 2; i++)
        harness.command({ prefix: 'osd pool set', pool: 'p', var: 'pg_num_actual', val: '3' })
      harness.message(report, sessionOf(0))
      const { pgNum, pgNumPending } = poolOf(harness)
      assert.deepEqual([pgNum, pgNumPending], [isCancelled ? 4 : 3, 3])
    })

  it('takes place only once when the OSD repeats its message', () => {
    const harness = withMergePending()
    harness.message(readyOf(harness.state.map, 3), sessionOf(0))
    const { epoch } = harness.state.map
    assert.deepEqual(tags(harness.message(readyOf(harness.state.map, 3), sessionOf(0))), ['NoReply'])
    assert.equal(harness.state.map.epoch, epoch)
  })

  const impossible: Readonly<Record<string, Partial<MOSDPGReadyToMerge>>> = {
    'of a pool that there never was': { pg: { pool: 99n, seed: 3 } },
    'of a group that is not the last': { pg: { pool: POOL, seed: 1 } },
    'of an epoch that is not there yet': { lastEpochClean: 4_000_000_000 },
  }
  for (const [what, changes] of Object.entries(impossible))
    it(`is refused for a message ${what}`, () => {
      const harness = withMergePending()
      const { map } = harness.state
      assert.deepEqual(tags(harness.message(readyOf(harness.state.map, 3, changes), sessionOf(0))), [
        'Refused',
        'NoReply',
      ])
      assert.equal(harness.state.map, map)
    })
})
