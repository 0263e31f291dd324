/**
 * Read balance scores: how evenly a replicated pool's reads, which go to each PG's primary, are spread over its OSDs. A
 * score of 1 is perfect; 2 means that the busiest OSD has twice its share.
 *
 * There are two kinds of score. By default, each OSD should be the primary of equally many PGs. When the pool sets the
 * share of reads in its load (read_ratio), each OSD should have the same load: a large OSD, which has more PGs, should be
 * the primary of fewer.
 *
 * Differs (output): for a pool with read_ratio, Ceph shows a read balance score only if the pool's OSD ids start at 0 and have no
 * gaps; Monclave has no such condition. Monclave shows no scores when the replicated pools together have more than 4,096 PGs, because
 * computing them would block the monitor, and no score for a pool whose OSDs have no CRUSH weight.
 * Differs (safe): `osd dump` and `osd tree` work when the CRUSH map contains an OSD id at or above max_osd. Ceph 20 aborts.
 * Limits: `SCORED_PGS_MAX`.
 * Source: ceph src/osd/OSDMap.cc OSDMap::calc_read_balance_score, dump_read_balance_score; recorded from 18.2.7 and 20.2.4.
 */
import { jsonFloat, type JsonRecord } from '#base/json.ts'
import { Memo } from '#base/memo.ts'
import { type PgKey, pgKey, printPgKey } from '#ceph/codec/type/pg-key.ts'
import { ruleWeights } from '../crush/rule-weight.ts'
import { SINCE } from '../release-rule.ts'
import { OSD_WEIGHT_IN, POOL_TYPE, PRIMARY_AFFINITY_DEFAULT } from './constant.ts'
import type { OsdMap } from './osd-map.ts'
import { placementOf } from './placement.ts'
import type { Pool } from './pool.ts'
import { poolOptionKey } from './pool-option.ts'

/** Scores are computed only up to this many PGs in all replicated pools together, which takes a tenth of a second. */
const SCORED_PGS_MAX = 4096

export type ReadBalance =
  | {
      readonly _tag: 'Scored'
      readonly type: 'Fair distribution' | 'OSD size aware'
      /** `acting` is the current score, and `stable` the score without temporary primaries. */
      readonly acting: number
      readonly stable: number
      /** Additional fields for the JSON output. */
      readonly details: JsonRecord
      /** Why the scores may be inaccurate; usually empty. */
      readonly warning: string
    }
  | { readonly _tag: 'Unscored'; readonly why: string }

type Balances = ReadonlyMap<bigint, ReadBalance>

const cachedBalances = new Memo<OsdMap, { readonly release: number; readonly balances: Balances }>()

/** The score of each pool that has one, as a cluster of `release` computes it; cached for each map. */
export const readBalances = (map: OsdMap, release: number): Balances => {
  if (release < SINCE.readBalance) return new Map()
  const cached = cachedBalances.get(map)
  if (cached?.release === release) return cached.balances
  const pools = [...map.pools].filter(([, { type }]) => type === POOL_TYPE.replicated)
  const totalPgs = pools.reduce((sum, [, { pgNum }]) => sum + pgNum, 0)
  const balances = new Map(
    (totalPgs > SCORED_PGS_MAX ? [] : pools).flatMap(([id, pool]) => {
      const balance = computeBalance(map, id, pool, release)
      return balance === undefined ? [] : [[id, balance] as const]
    }),
  )
  cachedBalances.set(map, { release, balances })
  return balances
}

const f32 = Math.fround

/** Rounds to hundredths, halves away from zero. */
const roundToHundredths = (value: number): number => {
  const hundredths = f32(value * 100)
  return f32((value > 0 ? Math.floor(hundredths + 0.5) : Math.ceil(hundredths - 0.5)) / 100)
}

const affinityOf = (map: OsdMap, osd: number): number =>
  f32((map.osds[osd]?.primaryAffinity ?? PRIMARY_AFFINITY_DEFAULT) / OSD_WEIGHT_IN)

/** By OSD id, how many of a pool's PGs the OSD holds, is the up primary of, and is the acting primary of. */
interface PgDistribution {
  readonly pgCounts: ReadonlyMap<number, number>
  readonly primaries: ReadonlyMap<number, number>
  readonly actingPrimaries: ReadonlyMap<number, number>
  /** The first PG whose OSDs all have primary affinity 0. */
  readonly zeroAffinityPg: PgKey | undefined
}

const countPgsByOsd = (map: OsdMap, pool: bigint, pgNum: number): PgDistribution => {
  const pgCounts = new Map<number, number>()
  const primaries = new Map<number, number>()
  const actingPrimaries = new Map<number, number>()
  const increment = (counts: Map<number, number>, osd: number): void =>
    void counts.set(osd, (counts.get(osd) ?? 0) + 1)
  let zeroAffinityPg: PgKey | undefined
  for (let seed = 0; seed < pgNum; seed++) {
    const pg = pgKey({ pool, seed })
    const { up, upPrimary, acting, actingPrimary } = placementOf(map, pg)
    for (const osd of up) increment(pgCounts, osd)
    increment(primaries, upPrimary)
    if (up.length > 0) increment(actingPrimaries, actingPrimary)
    if (acting.every((osd) => affinityOf(map, osd) === 0)) zeroAffinityPg ??= pg
  }
  return { pgCounts, primaries, actingPrimaries, zeroAffinityPg }
}

const computeBalance = (map: OsdMap, id: bigint, pool: Pool, release: number): ReadBalance | undefined => {
  const distribution = countPgsByOsd(map, id, pool.pgNum)
  const readRatio = pool.options.get(poolOptionKey('read_ratio') ?? -1)
  if (release >= SINCE.readRatio && readRatio?.type === 'int')
    return balanceByLoad(map, id, pool, distribution, Number(readRatio.value))
  return distribution.pgCounts.size === 0 ? undefined : balanceByCount(map, id, pool, distribution, release)
}

const createUnscored = (why: string): ReadBalance => ({ _tag: 'Unscored', why })

/** Totals over the OSDs that the pool's rule chooses from. */
interface RuleTotals {
  readonly weight: number
  readonly affinity: number
  readonly weightedAffinity: number
  /** Number of OSDs with an affinity above 0. */
  readonly nonZeroAffinityCount: number
  readonly mostPrimaries: number
  readonly mostActing: number
  /** The maximum, over all OSDs with a non-zero affinity, of acting primary PGs divided by primary affinity. */
  readonly mostPerAffinity: number
  /** Whether an OSD with affinity 0 is an acting primary. */
  readonly hasZeroAffinityPrimary: boolean
}

const computeTotals = (
  map: OsdMap,
  pool: Pool,
  { primaries, actingPrimaries }: PgDistribution,
  release: number,
): RuleTotals => {
  let totals: RuleTotals = {
    weight: 0,
    affinity: 0,
    weightedAffinity: 0,
    nonZeroAffinityCount: 0,
    mostPrimaries: 0,
    mostActing: 0,
    mostPerAffinity: 0,
    hasZeroAffinityPrimary: false,
  }
  for (const [osd, weight] of ruleWeights(map.crush, pool.crushRule, release >= SINCE.jointRuleWeights)) {
    const affinity = affinityOf(map, osd)
    const acting = actingPrimaries.get(osd) ?? 0
    totals = {
      weight: f32(totals.weight + weight),
      affinity: f32(totals.affinity + affinity),
      weightedAffinity: f32(totals.weightedAffinity + f32(weight * affinity)),
      nonZeroAffinityCount: totals.nonZeroAffinityCount + (affinity === 0 ? 0 : 1),
      mostPrimaries: Math.max(totals.mostPrimaries, primaries.get(osd) ?? 0),
      mostActing: Math.max(totals.mostActing, acting),
      mostPerAffinity:
        affinity === 0 ? totals.mostPerAffinity : Math.max(totals.mostPerAffinity, f32(acting / affinity)),
      hasZeroAffinityPrimary: totals.hasZeroAffinityPrimary || (affinity === 0 && acting > 0),
    }
  }
  return totals
}

const balanceByCount = (
  map: OsdMap,
  id: bigint,
  pool: Pool,
  distribution: PgDistribution,
  release: number,
): ReadBalance | undefined => {
  const osdCount = distribution.pgCounts.size
  const totals = computeTotals(map, pool, distribution, release)
  if (totals.affinity === 0) return createUnscored(`pool ${id} has primary_affinity set to zero on all OSDs`)
  if (f32(totals.weightedAffinity / totals.weight) < 1 / pool.size)
    return createUnscored(
      `pool ${id} average primary affinity is lower than ${(1 / pool.size).toFixed(2)},` +
        ' read balance score is not reliable',
    )
  if (distribution.zeroAffinityPg !== undefined)
    return createUnscored(
      `pool ${id} has some PGs where all OSDs are with primary_affinity 0` +
        ` (at least pg ${printPgKey(distribution.zeroAffinityPg)}), read balance score may not be reliable`,
    )
  // The total weight is NaN if none of the rule's OSDs has a weight.
  if (!(totals.weight > 0)) return undefined
  const average = f32(pool.pgNum / osdCount)
  const rawStable = roundToHundredths(f32(totals.mostPrimaries / average))
  const rawActing = roundToHundredths(
    totals.hasZeroAffinityPrimary
      ? f32(totals.mostPerAffinity * f32(totals.affinity / osdCount))
      : f32(totals.mostActing / average),
  )
  const optimal = roundToHundredths(f32(osdCount / totals.nonZeroAffinityCount))
  return {
    _tag: 'Scored',
    type: 'Fair distribution',
    acting: roundToHundredths(f32(rawActing / optimal)),
    stable: roundToHundredths(f32(rawStable / optimal)),
    details: {
      optimal_score: jsonFloat(optimal),
      raw_score_acting: jsonFloat(rawActing),
      raw_score_stable: jsonFloat(rawStable),
      primary_affinity_weighted: jsonFloat(totals.weightedAffinity),
      average_primary_affinity: jsonFloat(
        roundToHundredths(f32(totals.affinity / totals.nonZeroAffinityCount)),
      ),
      average_primary_affinity_weighted: jsonFloat(
        roundToHundredths(f32(totals.weightedAffinity / totals.weight)),
      ),
    },
    warning: totals.hasZeroAffinityPrimary
      ? `pool ${id} has acting primaries on OSD(s) with primary affinity 0, read balance score is not accurate`
      : '',
  }
}

const PERCENT = 100

interface OsdLoad {
  readonly osd: number
  readonly pgs: number
  readonly primaries: number
  readonly load: number
}

const balanceByLoad = (
  map: OsdMap,
  id: bigint,
  { pgNum, size }: Pool,
  { pgCounts, primaries, actingPrimaries }: PgDistribution,
  readRatio: number,
): ReadBalance => {
  const replicaCount = [...pgCounts.values()].reduce((sum, count) => sum + count, 0)
  if (replicaCount !== pgNum * size)
    return createUnscored(
      `ERROR: pool ${id} has ${replicaCount} PG OSD legs, expected ${pgNum * size}` +
        " - Can't calculate size-optimal read balancer score",
    )
  if (readRatio < 1 || readRatio > PERCENT)
    return createUnscored(
      `ERROR: pool ${id} has invalid read_ratio ${readRatio} - Can't calculate size-optimal read balancer score`,
    )
  // A primary serves reads and writes; the other replicas serve only writes.
  const writePercent = PERCENT - readRatio
  const average = Math.floor((pgNum * ((size - 1) * writePercent + PERCENT)) / pgCounts.size)
  const findMostLoadedOsd = (counts: ReadonlyMap<number, number>): OsdLoad =>
    [...pgCounts.keys()]
      .sort((a, b) => a - b)
      .map((osd): OsdLoad => {
        const [pgs = 0, primaryCount = 0] = [pgCounts.get(osd), counts.get(osd)]
        return {
          osd,
          pgs,
          primaries: primaryCount,
          load: (pgs - primaryCount) * writePercent + primaryCount * PERCENT,
        }
      })
      .reduce((busiest, candidate) => (candidate.load > busiest.load ? candidate : busiest), {
        osd: -1,
        pgs: 0,
        primaries: 0,
        load: 0,
      })
  const [stable, acting] = [findMostLoadedOsd(primaries), findMostLoadedOsd(actingPrimaries)]
  const hasCustomAffinity = [...pgCounts.keys()].some((osd) => affinityOf(map, osd) !== 1)
  return {
    _tag: 'Scored',
    type: 'OSD size aware',
    acting: roundToHundredths(f32(acting.load / average)),
    stable: roundToHundredths(f32(stable.load / average)),
    details: {
      average_osd_load: average,
      most_loaded_osd: { ...stable },
      ...(acting.osd === stable.osd ? {} : { most_loaded_acting_osd: { ...acting } }),
    },
    warning: hasCustomAffinity
      ? `Warning: pool ${id} has primary_affinity set to non-default value on some OSDs,` +
        ' this is ignored by the size-optimal read balancer'
      : '',
  }
}

/** The `read_balance` field in a pool's JSON. */
export const readBalanceJson = (balance: ReadBalance, release: number): JsonRecord => {
  if (balance._tag === 'Unscored') return { error_message: balance.why, score_acting: 0, score_stable: 0 }
  const { type, acting, stable, details, warning } = balance
  return {
    ...(release >= SINCE.readBalanceTypes ? { score_type: type } : {}),
    score_acting: jsonFloat(acting),
    score_stable: jsonFloat(stable),
    ...details,
    ...(warning === '' ? {} : { error_message: warning }),
  }
}

/** Prints the end of a pool's line in `osd dump`: the score, and a separate line for an error or a warning. */
export const printReadBalance = (balance: ReadBalance): string =>
  balance._tag === 'Unscored'
    ? `\n ERROR: ${balance.why}`
    : ` read_balance_score ${Object.is(balance.acting, -0) ? '-0.00' : balance.acting.toFixed(2)}` +
      (balance.warning === '' ? '' : `\n Warning: ${balance.warning}`)
