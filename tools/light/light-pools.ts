/**
 * The pools of a cluster in use, for the first osdmap of a benchmark: a replicated and an 8+3 erasure-coded pool with about 100 PG
 * copies for each OSD, and the upmaps that a balancer leaves.
 *
 * Monitors would have the OSDs create the PGs of a first map, which a cluster in use has behind it. They take the pools in the order of
 * their ids. So they may create only one PG at a time, and the first pool has a PG without OSDs, which is never finished. The price is
 * that they trim no osdmaps.
 */
import { type PgKey, pgKey } from '#ceph/codec/type/pg-key.ts'
import { CRUSH_ITEM_NONE, type CrushMap, RULE_OP } from '#ceph/map/crush/crush-map.ts'
import { CrushDraft } from '#ceph/map/crush/draft.ts'
import { POOL_FLAG, POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap, UpmapItems } from '#ceph/map/osd-map/osd-map.ts'
import { mappedOsds } from '#ceph/map/osd-map/placement.ts'
import { EMPTY_POOL, type Pool } from '#ceph/map/osd-map/pool.ts'

/** Lines of ceph.conf that such a map needs. */
export const POOL_SETTINGS = ['mon osd max creating pgs = 1']

const PER_OSD = { replicatedPgs: 16, erasurePgs: 4, upmaps: 4 } as const
const [K, M] = [8, 3]
const STRIPE_UNIT = 4096
const [DEFAULT_ROOT, HOST] = [-1, 1]
const RJENKINS = 2
const REPLICATED_POOL = 2n

type Step = readonly [op: keyof typeof RULE_OP, arg1?: number, arg2?: number]

/** Rule 0 of the map spreads replicas over hosts; these become rules 1 and 2. */
const RULES: readonly (readonly [name: string, type: number, steps: readonly Step[]])[] = [
  ['nowhere', POOL_TYPE.replicated, [['emit']]],
  [
    'wide',
    POOL_TYPE.erasure,
    [
      ['set_chooseleaf_tries', 5],
      ['set_choose_tries', 100],
      ['take', DEFAULT_ROOT],
      ['chooseleaf_indep', 0, HOST],
      ['emit'],
    ],
  ],
]

const withRules = (crush: CrushMap): CrushMap => {
  const draft = new CrushDraft(crush)
  for (const [i, [name, type, steps]] of RULES.entries()) {
    const ruleSteps = steps.map(([op, arg1 = 0, arg2 = 0]) => ({ op: RULE_OP[op], arg1, arg2 }))
    draft.rules[i + 1] = { ruleset: i + 1, type, minSize: 1, maxSize: K + M, steps: ruleSteps }
    draft.ruleNames.set(i + 1, name)
  }
  return draft.done()
}

/** A replicated pool, except for `changes`. Its pg_num is the power of two nearest to `pgs`. */
const poolOf = (pgs: number, changes: Partial<Pool> = {}): Pool => {
  const pgNum = 2 ** Math.round(Math.log2(pgs))
  return {
    ...EMPTY_POOL,
    ...{ type: POOL_TYPE.replicated, size: 3, minSize: 2, objectHash: RJENKINS, flags: POOL_FLAG.HASHPSPOOL },
    ...{ pgNum, pgpNum: pgNum, pgNumTarget: pgNum, pgpNumTarget: pgNum, pgNumPending: pgNum },
    ...{ lastChange: 1, peeringCrushMandatoryMember: CRUSH_ITEM_NONE },
    ...changes,
  }
}

/** Replaces the first OSD of `count` PGs of the pool by its neighbour in the host. */
const withUpmaps = (map: OsdMap, pool: bigint, count: number): OsdMap => {
  const pgUpmapItems = new Map<PgKey, UpmapItems>()
  for (let seed = 0; seed < count; seed++) {
    const pg = pgKey({ pool, seed })
    const [first] = mappedOsds(map, pg).raw
    if (first !== undefined && (first ^ 1) < map.osds.length) pgUpmapItems.set(pg, [[first, first ^ 1]])
  }
  return { ...map, pgUpmapItems }
}

/** `map` has no pools and one rule, and its OSDs exist and are in. */
export const withPools = (map: OsdMap): OsdMap => {
  const osds = map.osds.length
  const shape = { type: POOL_TYPE.erasure, size: K + M, minSize: K + 1, stripeWidth: K * STRIPE_UNIT }
  const profile = { plugin: 'jerasure', technique: 'reed_sol_van', k: String(K), m: String(M) }
  const pools = [
    [1n, 'unfinished', poolOf(1, { crushRule: 1 })],
    [REPLICATED_POOL, 'volumes', poolOf(PER_OSD.replicatedPgs * osds)],
    [
      3n,
      'objects',
      poolOf(PER_OSD.erasurePgs * osds, { ...shape, crushRule: 2, erasureCodeProfile: 'wide' }),
    ],
  ] as const
  const filled = {
    ...map,
    crush: withRules(map.crush),
    erasureCodeProfiles: new Map([...map.erasureCodeProfiles, ['wide', new Map(Object.entries(profile))]]),
    pools: new Map(pools.map(([id, , pool]) => [id, pool])),
    poolNames: new Map(pools.map(([id, name]) => [id, name])),
    poolMax: pools.length,
  }
  return withUpmaps(filled, REPLICATED_POOL, PER_OSD.upmaps * osds)
}
