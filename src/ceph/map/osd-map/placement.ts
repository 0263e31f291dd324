/**
 * Maps a placement group to OSDs: applies CRUSH, then upmaps, removes OSDs that are down, then applies affinity and
 * temporary overrides.
 * Source: ceph src/osd/OSDMap.cc OSDMap::_pg_to_up_acting_osds and what it calls; src/osd/osd_types.cc pg_pool_t.
 */
import { append } from '#base/append.ts'
import { memoize } from '#base/memo.ts'
import { wireBytes } from '#base/text.ts'
import { type PgKey, pgKey, pgOfKey } from '#ceph/codec/type/pg-key.ts'
import type { MappingObserver } from '../crush/choose.ts'
import { CRUSH_ITEM_NONE } from '../crush/crush-map.ts'
import { chooseArgsOf, findRule, runRule } from '../crush/do-rule.ts'
import { hash2, hashBytes, hashBytesLinux } from '../crush/hash.ts'
import { hasSameSubtrees, sameChoiceObserver } from '../crush/same-choice.ts'
import { SINCE } from '../release-rule.ts'
import { OSD_STATE, OSD_WEIGHT_OUT, POOL_FLAG, POOL_TYPE, PRIMARY_AFFINITY_DEFAULT } from './constant.ts'
import {
  cachedResultsOf,
  type CrushResults,
  type DeviceStates,
  deviceStatesOf,
  recentResultsOf,
} from './crush-cache.ts'
import { osdIsUp, type OsdMap } from './osd-map.ts'
import type { Pool } from './pool.ts'
import { actingOfPgTemp } from './shard-order.ts'

export interface Placement {
  /** The up set: the OSDs from CRUSH and upmaps that are up; a shard without an OSD is CRUSH_ITEM_NONE. */
  readonly up: readonly number[]
  /** -1 when there is no primary; the same holds for `actingPrimary`. */
  readonly upPrimary: number
  /** The acting set: the up OSDs in the PG's pg_temp, or else `up`. */
  readonly acting: readonly number[]
  readonly actingPrimary: number
}

const NO_OSD_ID = -1
export const NO_PLACEMENT: Placement = { up: [], upPrimary: NO_OSD_ID, acting: [], actingPrimary: NO_OSD_ID }

/** The placement of `pg`; NO_PLACEMENT when the pool or the PG does not exist. */
export const placementOf = (map: OsdMap, pg: PgKey): Placement => {
  const { pool: poolId, seed } = pgOfKey(pg)
  const pool = map.pools.get(poolId)
  if (pool === undefined || seed >= pool.pgNum) return NO_PLACEMENT
  const placementSeed = placementSeedOf(pool, poolId, seed)
  const mapped = withUpmap(map, pg, rawOsds(map, pool, poolId, placementSeed))
  const [up, upPrimary] = withAffinity(map, pool, placementSeed, onlyUp(map, pool, mapped))
  const temp = onlyUp(map, pool, map.pgTemp.get(pg) ?? [])
  const tempPrimary = map.primaryTemp.get(pg) ?? pickPrimary(temp)
  const acting = temp.length === 0 ? up : actingOfPgTemp(pool, temp)
  const actingPrimary = temp.length === 0 && tempPrimary === NO_OSD_ID ? upPrimary : tempPrimary
  return { up, upPrimary, acting, actingPrimary }
}

/**
 * The placements of all PGs of a pool, by seed; empty when the pool does not exist. Pass `later` if the placements in that map will
 * be needed too: CRUSH results that are the same in both maps are then cached for `later`, and are not computed again.
 */
export const placementsOf = (map: OsdMap, poolId: bigint, later?: OsdMap): readonly Placement[] => {
  const place = placerOf(map, poolId, later, undefined)
  return Array.from({ length: map.pools.get(poolId)?.pgNum ?? 0 }, (_, seed) => place(seed))
}

const placerOf = (
  map: OsdMap,
  poolId: bigint,
  later: OsdMap | undefined,
  chooseItem: MappingObserver['choose'],
): ((seed: number) => Placement) => {
  const pool = map.pools.get(poolId)
  if (pool === undefined) return () => NO_PLACEMENT
  const choose = createOsdChooser(map, pool, poolId, later, chooseItem)
  const overriddenSeeds = seedsWithOverrides(map).get(poolId)
  const isPlain = upWithDefaultAffinity(map.osds)
  return (seed) => {
    const up = choose(placementSeedOf(pool, poolId, seed))
    if (overriddenSeeds?.has(seed) === true || !up.every((osd) => isPlain[osd]))
      return placementOf(map, pgKey({ pool: poolId, seed }))
    const primary = pickPrimary(up)
    return { up, upPrimary: primary, acting: up, actingPrimary: primary }
  }
}

/** Returns a function from a PG's seed to its placement, for mapping the same PGs with many maps. `chooseItem` is from choice-cache.ts. */
export const createPlacer = (
  map: OsdMap,
  poolId: bigint,
  chooseItem: MappingObserver['choose'],
): ((seed: number) => Placement) => placerOf(map, poolId, undefined, chooseItem)

/** Returns a function from a PG's seed to the OSDs whose state or in/out weight can change the members of its up and acting sets. */
export const placementInputsOf = (map: OsdMap, poolId: bigint): ((seed: number) => readonly number[]) => {
  const pool = map.pools.get(poolId)
  if (pool === undefined) return () => []
  const [choose, mapping] = [createOsdChooser(map, pool, poolId), mappingOf(map, pool, poolId)]
  if (mapping?.devices.isAnyIn === false) return () => [...map.osds.keys()]
  return (seed) => {
    const [x, pg] = [placementSeedOf(pool, poolId, seed), pgKey({ pool: poolId, seed })]
    return [
      ...choose(x),
      ...(mapping?.results.alsoTestedFor(x) ?? []),
      ...(map.pgTemp.get(pg) ?? []),
      ...(map.pgUpmap.get(pg) ?? []),
      ...(map.pgUpmapItems.get(pg) ?? []).map(([, to]) => to),
    ]
  }
}

/** By OSD id: whether the OSD is up and has the default primary affinity. */
const upWithDefaultAffinity = memoize((osds: OsdMap['osds']): readonly boolean[] =>
  osds.map((osd) => (osd.state & OSD_STATE.UP) !== 0 && osd.primaryAffinity === PRIMARY_AFFINITY_DEFAULT),
)

const seedsWithOverrides = memoize((map: OsdMap): ReadonlyMap<bigint, ReadonlySet<number>> => {
  const seeds = new Map([...map.pools.keys()].map((id) => [id, new Set<number>()]))
  for (const table of [map.pgTemp, map.primaryTemp, map.pgUpmap, map.pgUpmapItems, map.pgUpmapPrimaries])
    for (const pg of table.keys()) {
      const { pool, seed } = pgOfKey(pg)
      seeds.get(pool)?.add(seed)
    }
  return seeds
})

/**
 * The OSDs that CRUSH chooses for a PG, before and after upmaps, including those that are down.
 * Source: OSDMap::pg_to_raw_upmap.
 */
export const mappedOsds = (
  map: OsdMap,
  pg: PgKey,
): { readonly raw: readonly number[]; readonly mapped: readonly number[] } => {
  const { pool: poolId, seed } = pgOfKey(pg)
  const pool = map.pools.get(poolId)
  const raw = pool === undefined ? [] : rawOsds(map, pool, poolId, placementSeedOf(pool, poolId, seed))
  return { raw, mapped: withUpmap(map, pg, raw) }
}

/** The PG of an object; undefined when there is no such pool. A non-empty locator `key` is hashed instead of the name. */
export const pgOfObject = (
  map: OsdMap,
  poolId: bigint,
  name: string,
  namespace = '',
  key = '',
): PgKey | undefined => {
  const pool = map.pools.get(poolId)
  if (pool === undefined) return undefined
  return pgKey({ pool: poolId, seed: stableMod(objectHash(pool, name, namespace, key), pool.pgNum) })
}

const RJENKINS = 2

/** Full 32-bit hash of an object's name. Source: pg_pool_t::hash_key. */
export const objectHash = (pool: Pool, name: string, namespace = '', key = ''): number => {
  const text = key === '' ? name : key
  const bytes = wireBytes(namespace === '' ? text : `${namespace}\x1f${text}`)
  return pool.objectHash === RJENKINS ? hashBytes(bytes) : hashBytesLinux(bytes)
}

/**
 * `x` modulo `b`, changed so that increasing `b` moves as few values as possible.
 * Source: ceph src/include/rados.h ceph_stable_mod.
 */
export const stableMod = (x: number, b: number): number => {
  const bits = 32 - Math.clz32(Math.max(b - 1, 0))
  const mask = 2 ** bits - 1
  const low = (x & mask) >>> 0
  return low < b ? low : (x & (mask >>> 1)) >>> 0
}

/** CRUSH's input for a PG. Source: pg_pool_t::raw_pg_to_pps. */
const placementSeedOf = (pool: Pool, poolId: bigint, seed: number): number => {
  const pgpSeed = stableMod(seed, pool.pgpNum)
  const id = Number(BigInt.asUintN(32, poolId))
  return (pool.flags & POOL_FLAG.HASHPSPOOL) === 0n ? (pgpSeed + id) >>> 0 : hash2(pgpSeed, id)
}

// Replicas can shift forward when one is missing; the shards of an erasure code are bound to their positions.
const canShift = (pool: Pool): boolean => pool.type === POOL_TYPE.replicated

const filterOsds = (
  pool: Pool,
  osds: readonly number[],
  keep: (osd: number) => boolean,
): readonly number[] =>
  canShift(pool) ? osds.filter(keep) : osds.map((osd) => (keep(osd) ? osd : CRUSH_ITEM_NONE))

const onlyUp = (map: OsdMap, pool: Pool, osds: readonly number[]): readonly number[] =>
  filterOsds(pool, osds, (osd) => osdIsUp(map, osd))

/** CRUSH's inputs for a pool, and its cached results. */
interface PoolMapping {
  readonly rule: number
  readonly ruleKey: string
  readonly devices: DeviceStates
  readonly results: CrushResults
}

/** The rule with which the cluster's OSDs map the pool. From release 17 on they ignore a rule's type and range of sizes. */
export const ruleOfPool = (
  { crush, requireOsdRelease }: OsdMap,
  { crushRule, type, size }: Pool,
): number | undefined =>
  requireOsdRelease >= SINCE.rulesForAnySize && crush.rules[crushRule] !== undefined
    ? crushRule
    : findRule(crush, crushRule, type, size)

const mappingOf = (map: OsdMap, pool: Pool, poolId: bigint): PoolMapping | undefined => {
  const rule = ruleOfPool(map, pool)
  if (rule === undefined) return undefined
  const ruleKey = `${rule} ${pool.type} ${pool.size}`
  return { rule, ruleKey, devices: deviceStatesOf(map), results: cachedResultsOf(map, poolId, ruleKey) }
}

/** The pool's mapping in `later`, if it has the same rule and size but a different result cache. */
const laterMapping = (
  own: PoolMapping,
  pool: Pool,
  poolId: bigint,
  later: OsdMap,
): PoolMapping | undefined => {
  const laterPool = later.pools.get(poolId)
  const other = laterPool?.size === pool.size ? mappingOf(later, laterPool, poolId) : undefined
  return other?.rule === own.rule && other.results !== own.results ? other : undefined
}

/** Returns a caching function from a placement seed to the OSDs that CRUSH chooses and that exist. */
const createOsdChooser = (
  map: OsdMap,
  pool: Pool,
  poolId: bigint,
  later?: OsdMap,
  chooseItem?: MappingObserver['choose'],
): ((seed: number) => readonly number[]) => {
  const mapping = mappingOf(map, pool, poolId)
  if (mapping === undefined) return () => []
  const { rule, ruleKey, devices, results } = mapping
  const nextMapping = later && laterMapping(mapping, pool, poolId, later)
  const inputOf = ({ crush }: OsdMap, { weights }: DeviceStates) => ({
    map: crush,
    weights,
    chooseArgs: chooseArgsOf(crush, poolId),
  })
  const comparison =
    later &&
    nextMapping &&
    sameChoiceObserver(inputOf(map, devices), inputOf(later, nextMapping.devices), rule)
  const onlyExisting = (osds: readonly number[], { exist }: DeviceStates): readonly number[] =>
    filterOsds(pool, osds, (osd) => exist[osd] === true)
  let recentCaches: readonly CrushResults[] | undefined
  return (seed) => {
    // While all OSDs are out, no PG has an OSD, and CRUSH would spend milliseconds per PG to find that out. So only one seed is mapped.
    const x = devices.isAnyIn ? seed : 0
    const cached = results.get(x)
    if (cached !== undefined) return cached
    recentCaches ??= chooseItem === undefined ? recentResultsOf(map.crush, poolId, ruleKey) : []
    for (const source of recentCaches) {
      const reusedOsds = results.adopt(x, source)
      if (reusedOsds !== undefined) return reusedOsds
    }
    const chooseArgs = chooseArgsOf(map.crush, poolId)
    const tested: number[] = []
    const observer = outTestRecorder(tested, comparison, chooseItem)
    const input = { map: map.crush, x, weights: devices.weights, chooseArgs, workBudget: undefined, observer }
    const chosenOsds = runRule(input, rule, pool.size)
    // A rule can emit the OSD of a `take` step without an `isOut` test, so all emitted OSDs are added to `tested`.
    append(tested, chosenOsds)
    if (comparison?.checkAndReset() === true)
      nextMapping?.results.set(x, onlyExisting(chosenOsds, nextMapping.devices), tested)
    const osds = onlyExisting(chosenOsds, devices)
    results.set(x, osds, tested)
    return osds
  }
}

/** An observer that adds each tested OSD to `tested`, and passes all calls on to `next`. */
const outTestRecorder = (
  tested: number[],
  next: MappingObserver | undefined,
  choose: MappingObserver['choose'],
): MappingObserver => ({
  choose,
  onChoice: next?.onChoice ?? (() => undefined),
  onOutTest: (device) => {
    tested.push(device)
    next?.onOutTest(device)
  },
})

const choosersOf = memoize((_: OsdMap) => new Map<bigint, ReturnType<typeof createOsdChooser>>())

const rawOsds = (map: OsdMap, pool: Pool, poolId: bigint, seed: number): readonly number[] => {
  const choosers = choosersOf(map)
  const choose = choosers.get(poolId) ?? createOsdChooser(map, pool, poolId)
  choosers.set(poolId, choose)
  return choose(seed)
}

const PLACEMENT_FIELDS = ['type', 'size', 'crushRule', 'pgNum', 'pgpNum', 'pgNumPending'] as const

/** Whether the pool exists in both maps with the same PGs, rule and buckets, so that only the state of OSDs can move its PGs. */
export const hasSameLayout = (a: OsdMap, b: OsdMap, poolId: bigint): boolean => {
  const [poolA, poolB] = [a.pools.get(poolId), b.pools.get(poolId)]
  if (poolA === undefined || poolB === undefined) return false
  const inputOf = (map: OsdMap) => ({
    map: map.crush,
    weights: deviceStatesOf(map).weights,
    chooseArgs: chooseArgsOf(map.crush, poolId),
  })
  return (
    PLACEMENT_FIELDS.every((field) => poolA[field] === poolB[field]) &&
    ((poolA.flags ^ poolB.flags) & POOL_FLAG.HASHPSPOOL) === 0n &&
    [a, b].every((map) => ruleOfPool(map, poolA) === poolA.crushRule) &&
    hasSameSubtrees(inputOf(a), inputOf(b), poolA.crushRule)
  )
}

// An OSD that is out cannot be the target of an upmap; one that is not in the map can.
const isOutTarget = (map: OsdMap, osd: number): boolean => map.osds[osd]?.weight === OSD_WEIGHT_OUT

const withUpmap = (map: OsdMap, pg: PgKey, raw: readonly number[]): readonly number[] => {
  const pgUpmap = map.pgUpmap.get(pg)
  if (pgUpmap?.some((osd) => isOutTarget(map, osd)) === true) return raw
  const osds = [...(pgUpmap ?? raw)]
  for (const [from, to] of map.pgUpmapItems.get(pg) ?? []) {
    const at = osds.indexOf(from)
    if (at >= 0 && !osds.includes(to) && !isOutTarget(map, to)) osds[at] = to
  }
  return withUpmapPrimary(map, pg, osds)
}

// Applies pg_upmap_primary: that OSD changes places with the first OSD, unless it is out or not one of the PG's OSDs.
const withUpmapPrimary = (map: OsdMap, pg: PgKey, osds: readonly number[]): readonly number[] => {
  const primary = map.pgUpmapPrimaries.get(pg)
  if (primary === undefined || (map.osds[primary]?.weight ?? OSD_WEIGHT_OUT) === OSD_WEIGHT_OUT) return osds
  const at = osds.indexOf(primary)
  const first = osds[0]
  return at <= 0 || first === undefined ? osds : osds.with(at, first).with(0, primary)
}

const pickPrimary = (osds: readonly number[]): number =>
  osds.find((osd) => osd !== CRUSH_ITEM_NONE) ?? NO_OSD_ID

// An OSD with primary affinity below 1 declines to be primary for a share of the seeds. The first OSD that does not decline is
// primary; if all decline, the first OSD is.
const withAffinity = (
  map: OsdMap,
  pool: Pool,
  seed: number,
  up: readonly number[],
): readonly [up: readonly number[], primary: number] => {
  const affinityOf = (osd: number): number => map.osds[osd]?.primaryAffinity ?? PRIMARY_AFFINITY_DEFAULT
  if (up.every((osd) => affinityOf(osd) === PRIMARY_AFFINITY_DEFAULT)) return [up, pickPrimary(up)]
  const accepts = (osd: number): boolean =>
    affinityOf(osd) >= PRIMARY_AFFINITY_DEFAULT || hash2(seed, osd) >>> 16 < affinityOf(osd)
  const primary = up.find((osd) => osd !== CRUSH_ITEM_NONE && accepts(osd)) ?? pickPrimary(up)
  if (primary === NO_OSD_ID || !canShift(pool)) return [up, primary]
  return [[primary, ...up.toSpliced(up.indexOf(primary), 1)], primary]
}
