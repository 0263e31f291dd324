/** Makes the OSDs of a simulation report the state of their PGs to the manager and the monitors. */
import { sameNumbers } from '#base/ordered.ts'
import { EVERSION_ZERO } from '#ceph/codec/type/eversion.ts'
import { pgOfKey } from '#ceph/codec/type/pg-key.ts'
import { type Utime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import type { MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { pgTempOfActing } from '#ceph/map/osd-map/shard-order.ts'
import { pgStateBit } from '#ceph/map/pg-map-digest/pg-state.ts'
import { now } from '#io/os/clock.ts'
import type { SimulatedOsd } from './osd/simulated-osd.ts'
import { pgStatsMessage } from './pg-stats.ts'
import { type Pg, type PgTable, primaryOf } from './pg-table.ts'
import type { PlannedOsd } from './plan.ts'
import { FULLNESS_MASK, fullnessOf, type Usage, computeUsage } from './usage.ts'

/** Ticks between the usage reports of an OSD. Source: ceph mgr_stats_period. */
const USAGE_TICKS = 5
/** Ticks between the reports that include all PGs of an OSD; a real OSD includes them in every report. */
const FULL_REPORT_TICKS = 60
/** A change is reported again for this many ticks, because the manager drops a PG that its osdmap lacks, and may mark a PG stale. */
const REPEAT_TICKS = 10
const CLEAN = pgStateBit('clean')

export class Reporter {
  usage: ReadonlyMap<number, Usage> = new Map()
  /** The number of PGs with a primary; undefined before the first report. */
  servedPgs: number | undefined
  private readonly osds: ReadonlyMap<number, SimulatedOsd>
  private byPrimary = new Map<number, Pg[]>()
  private readonly changedAt = new WeakMap<Pg, number>()
  private readonly lastClean = new WeakMap<Pg, Utime>()
  private tick = 0

  constructor(osds: ReadonlyMap<number, SimulatedOsd>) {
    this.osds = osds
  }

  /** Sends the OSDs' reports that are due. Called at each tick. */
  report(table: PgTable, planned: readonly PlannedOsd[], map: OsdMap, manager: MgrMap | undefined): void {
    const seq = ++this.tick
    const time = utimeOfMs(now())
    if (table.changed.size > 0 || seq % FULL_REPORT_TICKS === 1) this.recount(table, planned, time)
    for (const [id, osd] of this.osds) {
      const [usage, primaryPgs] = [this.usage.get(id), this.byPrimary.get(id) ?? []]
      if (usage === undefined || !osd.isServing) continue
      const isUsageReportDue = (seq + id) % USAGE_TICKS === 0
      const ageOf = (pg: Pg): number => seq - (this.changedAt.get(pg) ?? 0)
      const changed = primaryPgs.filter((pg) => ageOf(pg) <= (isUsageReportDue ? REPEAT_TICKS : 0))
      sendMapUpdates(osd, map, isUsageReportDue ? primaryPgs : changed, usage)
      if (isUsageReportDue) osd.notice({ _tag: 'PrimaryOf', pgs: primaryPgs.map(({ key }) => pgOfKey(key)) })
      if (isUsageReportDue) osd.notice({ _tag: 'Manager', isActive: manager?.available === true })
      if (manager?.available !== true) continue
      osd.sendToManager(manager, (isNewConnection) => {
        const pgs = isNewConnection || (seq + id) % FULL_REPORT_TICKS === 0 ? primaryPgs : changed
        if (isNewConnection) for (const pg of primaryPgs) this.changedAt.set(pg, seq)
        if (!isNewConnection && !isUsageReportDue && pgs.length === 0) return undefined
        return pgStatsMessage({
          map,
          osd: id,
          usage,
          pgs,
          seq,
          time,
          lastClean: (pg) => this.lastClean.get(pg),
        })
      })
    }
  }

  private recount(table: PgTable, planned: readonly PlannedOsd[], time: Utime): void {
    for (const pg of table.changed) {
      this.changedAt.set(pg, this.tick)
      if ((pg.peering.state & CLEAN) !== 0) this.lastClean.delete(pg)
      else if (!this.lastClean.has(pg)) this.lastClean.set(pg, time)
    }
    table.changed.clear()
    this.usage = computeUsage(planned, table)
    this.byPrimary = new Map([...this.osds.keys()].map((id) => [id, []]))
    for (const pg of table) this.byPrimary.get(primaryOf(pg))?.push(pg)
    this.servedPgs = [...this.byPrimary.values()].reduce((sum, { length }) => sum + length, 0)
  }
}

/**
 * Sends the pg_temp, merge and fullness updates that the osdmap does not have yet. Source: ceph OSDService::send_pg_temp,
 * send_ready_to_merge; OSD::send_full_update.
 */
const sendMapUpdates = (osd: SimulatedOsd, map: OsdMap, pgs: readonly Pg[], usage: Usage): void => {
  const { epoch } = map
  const version = BigInt(epoch)
  const pgTemp = pgs.flatMap(({ key, pool, peering: { up, acting } }) => {
    const neededTemp = acting === up ? [] : pgTempOfActing(pool, acting)
    return sameNumbers(neededTemp, map.pgTemp.get(key) ?? []) ? [] : [[pgOfKey(key), neededTemp] as const]
  })
  // `forced` is set, because the monitor would otherwise accept a pg_temp only from the primary in its own osdmap.
  if (pgTemp.length > 0)
    osd.sendToMonitor({ _tag: 'MOSDPGTemp', version, mapEpoch: epoch, pgTemp, forced: true })
  for (const { key, seed, pool } of pgs)
    if (seed >= pool.pgNumPending && seed === pool.pgNum - 1) {
      const versions = { version, sourceVersion: EVERSION_ZERO, targetVersion: EVERSION_ZERO }
      const epochs = { lastEpochStarted: epoch, lastEpochClean: epoch }
      osd.sendToMonitor({ _tag: 'MOSDPGReadyToMerge', pg: pgOfKey(key), ...versions, ...epochs, ready: true })
    }
  const state = fullnessOf(map, usage)
  if (state !== ((map.osds[osd.id]?.state ?? 0) & FULLNESS_MASK))
    osd.sendToMonitor({ _tag: 'MOSDFull', version, mapEpoch: epoch, state })
}
