/** Reads statistics from the JSON of `ceph pg dump` and `ceph osd df`. */
import * as t from 'io-ts'
import { pgStateOfName } from '#ceph/map/pg-map-digest/pg-state.ts'
import { mayLackObjects, type OsdUsage, PG_STATES, type PgStat, type Statistics } from '../statistics.ts'
import { utimeOfText } from './osdmap-json.ts'
import { I32, list, matching, OsdId, PgId, pgOfText, record, U32 } from './shape.ts'

export const StatSum = record(
  { num_bytes: t.number, num_objects: t.number },
  {
    num_omap_bytes: t.number,
    num_objects_degraded: t.number,
    num_objects_missing: t.number,
    num_scrub_errors: t.number,
  },
)
export const SPACE = { kb: t.number, kb_avail: t.number }

export const PgDump = record(
  {
    pg_stats: list(
      record(
        { pgid: PgId, state: t.string, acting: list(I32) },
        {
          stat_sum: StatSum,
          log_start: t.string,
          avail_no_missing: list(t.string),
          // Older releases print it as a string.
          reported_epoch: t.union([U32, matching(/^\d{1,10}$/)]),
        },
      ),
    ),
  },
  {
    stamp: t.string,
    osd_stats: list(
      record(
        { osd: OsdId },
        { ...SPACE, up_from: U32, statfs: t.type({ total: t.number, available: t.number }) },
      ),
    ),
    pool_statfs: list(t.type({ poolid: I32, osd: OsdId, allocated: t.number, omap_allocated: t.number })),
  },
)

const DfNodes = list(record({ id: I32, ...SPACE }, { crush_weight: t.number }))
export const OsdDf = record({ nodes: DfNodes }, { stray: DfNodes })
export type OsdDf = t.TypeOf<typeof OsdDf>

export const sizeOfSum = (sum: t.TypeOf<typeof StatSum> | undefined): Pick<PgStat, 'objects' | 'bytes'> => ({
  objects: Math.max(0, sum?.num_objects ?? 0),
  bytes: Math.max(0, sum?.num_bytes ?? 0) + Math.max(0, sum?.num_omap_bytes ?? 0),
})

const usageEntry = (
  osd: number,
  total: number,
  available: number,
): readonly (readonly [number, OsdUsage])[] =>
  osd >= 0 && total > 0 ? [[osd, { total, used: total - available }]] : []

export const usagesOfDf = ({ nodes, stray = [] }: OsdDf): Statistics['osds'] =>
  new Map(
    [...nodes, ...stray].flatMap(({ id, kb, kb_avail: free }) => usageEntry(id, 1024 * kb, 1024 * free)),
  )

export const statisticsOfDump = ({
  pg_stats: reports,
  osd_stats: osds = [],
  pool_statfs: pools = [],
  stamp = '',
}: t.TypeOf<typeof PgDump>): Statistics => {
  const [pgs, allocated] = [new Map<bigint, Map<number, PgStat>>(), new Map<bigint, Map<number, number>>()]
  for (const {
    pgid,
    state: name,
    acting,
    stat_sum: sum,
    reported_epoch: epoch = 0,
    log_start: logStart = "0'0",
    avail_no_missing: shards = [],
  } of reports) {
    const [{ pool, seed }, state] = [pgOfText(pgid), pgStateOfName(name)]
    pgs
      .getOrInsertComputed(pool, () => new Map())
      .set(seed, {
        ...sizeOfSum(sum),
        isKnown: state !== 0 && sum !== undefined,
        isRecovering: (state & PG_STATES.recovering) !== 0,
        state,
        epoch: Number(epoch),
        acting,
        // A shard is printed as `OSD(POSITION)`.
        complete: mayLackObjects(state) ? shards.map((shard) => parseInt(shard, 10)) : undefined,
        hasWholeLog: logStart.endsWith("'0"),
      })
  }
  for (const entry of pools)
    allocated
      .getOrInsertComputed(BigInt(entry.poolid), () => new Map())
      .set(entry.osd, entry.allocated + entry.omap_allocated)
  return {
    pgs,
    allocated,
    stamp: utimeOfText(stamp),
    osds: new Map(
      osds.flatMap(({ osd, statfs, kb = 0, kb_avail: free = 0 }) =>
        usageEntry(osd, statfs?.total ?? 1024 * kb, statfs?.available ?? 1024 * free),
      ),
    ),
    upFrom: new Map(
      osds.flatMap(({ osd, up_from: epoch = 0 }) => (epoch > 0 ? [[osd, epoch] as const] : [])),
    ),
  }
}
