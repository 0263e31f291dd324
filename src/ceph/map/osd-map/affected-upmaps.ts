/**
 * Finds the PGs whose upmaps an epoch must validate again. A balanced cluster has upmaps for a large share of its PGs. A snapshot, a new
 * bucket or an OSD that goes down affects none of them, and an OSD that is marked out only those of its own PGs.
 */
import type { Work } from '#base/work.ts'
import { type PgKey, pgOfKey } from '#ceph/codec/type/pg-key.ts'
import { ruleReaches } from '../crush/verify-upmap.ts'
import { deviceStatesOf } from './crush-cache.ts'
import type { Incremental } from './incremental.ts'
import type { OsdMap } from './osd-map.ts'
import { hasSameLayout, placementInputsOf } from './placement.ts'

/** The OSDs whose in/out weight or existence differs. */
const changedOsdsOf = (old: OsdMap, next: OsdMap): ReadonlySet<number> => {
  const [a, b] = [deviceStatesOf(old), deviceStatesOf(next)]
  const all = a === b ? [] : [...(a.weights.length > b.weights.length ? a : b).weights.keys()]
  return new Set(all.filter((osd) => a.weights[osd] !== b.weights[osd] || a.exist[osd] !== b.exist[osd]))
}

const targetsOf = (map: OsdMap, pg: PgKey): readonly number[] => [
  ...(map.pgUpmap.get(pg) ?? []),
  ...(map.pgUpmapItems.get(pg) ?? []).map(([, to]) => to),
  map.pgUpmapPrimaries.get(pg) ?? -1,
]

/** Returns the test for the PGs of one pool; undefined if none of them is affected. */
const affectedTestOf = (
  old: OsdMap,
  next: OsdMap,
  poolId: bigint,
  changedOsds: ReadonlySet<number>,
): ((pg: PgKey, seed: number) => boolean) | undefined => {
  const pool = old.pools.get(poolId)
  if (pool === undefined || !hasSameLayout(old, next, poolId)) return () => true
  if (changedOsds.size === 0) return undefined
  const isChanged = (osd: number): boolean => changedOsds.has(osd)
  const isReached = [...changedOsds].some((osd) => ruleReaches(old.crush, pool.crushRule, osd))
  const inputsOf = isReached ? placementInputsOf(old, poolId) : () => []
  return (pg, seed) => targetsOf(next, pg).some(isChanged) || inputsOf(seed).some(isChanged)
}

/** `inc` turns `old`, whose upmaps are valid, into `next`. Without `old`, nothing is known to be valid, and all upmaps are affected. */
export function* affectedUpmaps(
  old: OsdMap | undefined,
  next: OsdMap,
  inc: Incremental,
): Work<ReadonlySet<PgKey>> {
  const tables = [next.pgUpmap, next.pgUpmapItems, next.pgUpmapPrimaries]
  const affected = new Set<PgKey>()
  if (old === undefined) {
    for (const table of tables)
      for (const pg of table.keys()) {
        affected.add(pg)
        yield 1
      }
    return affected
  }
  if (tables.every(({ size }) => size === 0)) return affected
  const changedOsds = changedOsdsOf(old, next)
  const poolIds = [...new Set([...old.pools.keys(), ...inc.newPools.keys()])]
  const tests = new Map(poolIds.map((id) => [id, affectedTestOf(old, next, id, changedOsds)]))
  if ([...tests.values()].some((test) => test !== undefined))
    for (const table of tables)
      for (const pg of table.keys()) {
        const { pool, seed } = pgOfKey(pg)
        if (!tests.has(pool) || tests.get(pool)?.(pg, seed) === true) affected.add(pg)
        yield 1
      }
  const { newPgUpmap, newPgUpmapItems, newPgUpmapPrimaries, oldPgUpmap, oldPgUpmapItems } = inc
  for (const changed of [newPgUpmap, newPgUpmapItems, newPgUpmapPrimaries, oldPgUpmap, oldPgUpmapItems])
    for (const pg of changed.keys()) if (tables.some((table) => table.has(pg))) affected.add(pg)
  return affected
}
