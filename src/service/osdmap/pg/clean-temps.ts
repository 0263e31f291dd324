/** Removes temporary mappings that are no longer needed. Source: ceph src/osd/OSDMap.cc OSDMap::clean_temps. */
import type { Work } from '../../../base/work.ts'
import { type PgKey, pgOfKey, poolOfPgKey } from '../../../codec/type/pg-key.ts'
import type { Incremental } from '../../../map/osd-map/incremental.ts'
import { osdIsUp, type OsdMap } from '../../../map/osd-map/osd-map.ts'
import { crushWork, placementOf } from '../../../map/osd-map/placement.ts'

type Verdict = 'keep' | 'clear' | 'forget'

const sameOsds = (a: readonly number[], b: readonly number[]): boolean =>
  a.length === b.length && a.every((osd, i) => osd === b[i])

// A mapping that this epoch adds need not be cleared: it is dropped from the incremental.
const redundant = (isOld: boolean): Verdict => (isOld ? 'clear' : 'forget')

const judgePgTemp = (old: OsdMap, next: OsdMap, pg: PgKey, osds: readonly number[]): Verdict => {
  const pool = next.pools.get(poolOfPgKey(pg))
  // Differs (output): Ceph keeps temporary mappings of placement groups that were merged away; this monitor clears them.
  if (pool === undefined || pgOfKey(pg).seed >= pool.pgNum || !osds.some((osd) => osdIsUp(next, osd)))
    return 'clear'
  return osds.length > pool.size || sameOsds(placementOf(next, pg).up, osds)
    ? redundant(old.pgTemp.has(pg))
    : 'keep'
}

const judgePrimaryTemp = (old: OsdMap, next: OsdMap, pg: PgKey, osd: number): Verdict => {
  if (!osdIsUp(next, osd)) return 'clear'
  const { upPrimary, actingPrimary } = placementOf(next, pg)
  return upPrimary === actingPrimary ? redundant(old.primaryTemp.has(pg)) : 'keep'
}

/** Units of work to judge a group whose place is known. CRUSH counts its own. */
const JUDGE_WORK = 1 / 8

function* corrected<V>(
  changes: ReadonlyMap<PgKey, V>,
  next: ReadonlyMap<PgKey, V>,
  none: V,
  judge: (pg: PgKey, value: V) => Verdict,
): Work<ReadonlyMap<PgKey, V>> {
  let result: Map<PgKey, V> | undefined
  for (const [pg, value] of next) {
    const before = crushWork.done
    const verdict = judge(pg, value)
    if (verdict !== 'keep') result ??= new Map(changes)
    if (verdict === 'clear') result?.set(pg, none)
    if (verdict === 'forget') result?.delete(pg)
    yield JUDGE_WORK + crushWork.done - before
  }
  return result ?? changes
}

const NOBODY: readonly number[] = []
const NO_PRIMARY = -1

/** `inc`, which turns `old` into `next`, changed to neither add nor keep temporary mappings that are not needed. */
export function* withCleanTemps(old: OsdMap, next: OsdMap, inc: Incremental): Work<Incremental> {
  return {
    ...inc,
    newPgTemp: yield* corrected(inc.newPgTemp, next.pgTemp, NOBODY, (pg, osds) =>
      judgePgTemp(old, next, pg, osds),
    ),
    newPrimaryTemp: yield* corrected(inc.newPrimaryTemp, next.primaryTemp, NO_PRIMARY, (pg, osd) =>
      judgePrimaryTemp(old, next, pg, osd),
    ),
  }
}
