import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { OSD_STATE, OSDMAP_FLAG, POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { pgStateName } from '#ceph/map/pg-map-digest/pg-state.ts'
import { generatedLayout } from '#toolkit/simulation/layout.ts'
import { computePeering } from '#toolkit/simulation/peering.ts'
import { objectSumOf } from '#toolkit/simulation/pg-stats.ts'
import { nearlyEvenPgSizes, type Pg, PgTable } from '#toolkit/simulation/pg-table.ts'
import type { OsdSet } from '#toolkit/whatif/availability.ts'

const GIB = 2 ** 30
const NONE = CRUSH_ITEM_NONE
const first = generatedLayout(10).map
const POOL = expectDefined(first.pools.get(1n), 'the pool')

const mapWith = (down: readonly number[], out: readonly number[] = [], pool: Partial<Pool> = {}): OsdMap => ({
  ...first,
  osds: first.osds.map((osd, id) => ({
    ...osd,
    state: OSD_STATE.EXISTS | (down.includes(id) ? 0 : OSD_STATE.UP),
    weight: out.includes(id) ? 0 : osd.weight,
  })),
  pools: new Map([[1n, { ...POOL, ...pool }]]),
})

describe('the state of a simulated PG', () => {
  const ERASURE = { type: POOL_TYPE.erasure, size: 4, minSize: 3, erasureCodeProfile: 'default' }
  type Case = readonly [
    what: string,
    down: OsdSet,
    up: OsdSet,
    state: string,
    acting: OsdSet,
    degraded: number,
    misplaced: number,
  ]
  const check = (pool: Partial<Pool>, holders: OsdSet, cases: readonly Case[]): void => {
    for (const [what, down, up, ...wanted] of cases)
      it(`with ${holders.length} OSDs, when ${what}`, () => {
        const found = computePeering(mapWith(down), { ...POOL, ...pool }, up, holders, false)
        assert.deepEqual(
          [pgStateName(BigInt(found.state)), found.acting, found.degraded, found.misplaced],
          wanted,
        )
      })
  }
  check(
    {},
    [0, 1, 2],
    [
      ['all are up', [], [0, 1, 2], 'active+clean', [0, 1, 2], 0, 0],
      ['one is down', [1], [0, 2], 'active+undersized+degraded', [0, 2], 1, 0],
      ['two are down', [1, 2], [0], 'undersized+degraded+peered', [0], 2, 0],
      ['one is down and out', [1], [0, 3, 2], 'active+undersized+degraded+remapped', [0, 2], 1, 0],
      ['one is out', [], [0, 3, 2], 'active+remapped', [0, 2, 1], 0, 1],
      ['one is out, and CRUSH finds no other', [], [0, 2], 'active+clean+remapped', [0, 2, 1], 0, 1],
      ['all are down and out', [0, 1, 2], [3, 4, 5], 'down', [3, 4, 5], 0, 0],
    ],
  )
  check(
    ERASURE,
    [0, 1, 2, 3],
    [
      ['one is down', [1], [0, NONE, 2, 3], 'active+undersized+degraded', [0, NONE, 2, 3], 1, 0],
      ['two change their shards', [], [1, 0, 2, 3], 'active+remapped', [0, 1, 2, 3], 0, 2],
      ['three are down', [1, 2, 3], [0, NONE, NONE, NONE], 'down', [0, NONE, NONE, NONE], 0, 0],
    ],
  )

  it('needs no backfill without objects', () => {
    const { state, holders } = computePeering(mapWith([]), POOL, [0, 3, 2], [0, 1, 2], true)
    assert.deepEqual([pgStateName(BigInt(state)), holders], ['active+clean', [0, 3, 2]])
  })
})

describe('the PGs of a simulation', () => {
  const filled = (): PgTable =>
    new PgTable(mapWith([]), new Map([[1n, nearlyEvenPgSizes(POOL.pgNum, POOL.pgNum * GIB)]]))
  const sum = (table: PgTable, of: (pg: Pg) => number | bigint): number =>
    [...table].reduce((all, pg) => all + Number(of(pg)), 0)
  const statesOf = (table: PgTable): ReadonlySet<string> =>
    new Set([...table].map(({ peering, backfill }) => pgStateName(BigInt(peering.state | backfill))))
  const never = (): boolean => false

  it('backfill at no more than the configured rate at each OSD, until all are clean', () => {
    const table = filled()
    table.applyMap(mapWith([0], [0]))
    const lost = sum(table, ({ peering, size }) => (peering.holders.includes(0) ? size[1] : 0))
    assert.equal(
      sum(table, (pg) => objectSumOf(pg).numObjectsDegraded),
      lost,
    )
    table.backfill(GIB / 2, never)
    const targets = [...table].flatMap(({ peering, progress }) => (progress > 0 ? peering.targets : []))
    assert.deepEqual(targets.toSorted(), [1, 2, 3, 4, 5, 6, 7, 8, 9])
    assert.ok(sum(table, (pg) => objectSumOf(pg).numObjectsDegraded) < lost)
    table.backfill(1000 * GIB, never)
    assert.deepEqual([table.movingCount, statesOf(table)], [0, new Set(['active+clean'])])
  })

  it('are clean at once when an OSD returns', () => {
    const table = filled()
    for (const down of [[0], []]) table.applyMap(mapWith(down))
    assert.deepEqual(statesOf(table), new Set(['active+clean']))
  })

  for (const [why, flags, isFull, state] of [
    ['nobackfill', OSDMAP_FLAG.NOBACKFILL, false, 'backfill_wait'],
    ['norebalance', OSDMAP_FLAG.NOREBALANCE, false, 'backfill_wait'],
    ['full OSDs', 0, true, 'backfill_toofull'],
  ] as const)
    it(`do not move with ${why}`, () => {
      const table = filled()
      table.applyMap({ ...mapWith([], [0]), flags })
      table.backfill(1000 * GIB, () => isFull)
      assert.deepEqual(statesOf(table), new Set(['active+clean', `active+remapped+${state}`]))
    })

  it('keep their data where it is when they split, and all of it when they merge', () => {
    const table = filled()
    const totals = (): readonly number[] => [0, 1].map((i) => sum(table, ({ size }) => size[i] ?? 0))
    const before = totals()
    table.applyMap(mapWith([], [], { pgNum: 700 }))
    assert.deepEqual([[...table].length, table.movingCount, totals()], [700, 0, before])
    table.applyMap(mapWith([], [], { pgNum: 100, pgpNum: 100 }))
    assert.deepEqual([[...table].length, totals()], [100, before])
  })
})
