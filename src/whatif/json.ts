/** A rehearsal as JSON, with nothing left out. docs/whatif.md describes the fields. */
import { isUtf8 } from 'node:buffer'
import { healthStatusName } from '../codec/type/health.ts'
import { releaseName } from '../codec/type/release.ts'
import type { OsdChange } from './fullness.ts'
import type { Amount, PoolChange } from './movement.ts'
import type { Prediction, Rehearsal } from './rehearse.ts'

/** Formats a number that depends on statistics; returns null without statistics. */
type Measured = (value: number) => number | null

const poolJson = (pool: PoolChange, measured: Measured) => {
  const amount = ({ pgs, objects, bytes }: Amount) => ({
    pgs,
    objects: measured(objects),
    bytes: measured(bytes),
  })
  return {
    id: Number(pool.id),
    name: pool.name,
    fate: pool.status,
    stored: amount(pool.stored),
    moved: amount(pool.moved),
    moving_already: amount(pool.movingAlready),
    misplaced_objects: measured(pool.objects.misplaced),
    degraded_objects: measured(pool.objects.degraded),
    conditions: { before: pool.before, at_once: pool.atOnce, worse: pool.worse, in_the_end: pool.inTheEnd },
    stuck_remapped: pool.counts.stuck,
    pgs: pool.pgs.map(({ seed, before, up, atOnce, inTheEnd, bytes }) => ({
      pgid: `${pool.id}.${seed.toString(16)}`,
      acting_before: before.acting,
      up_before: before.up,
      up,
      at_once: atOnce,
      in_the_end: inTheEnd,
      bytes_moved: measured(bytes),
    })),
  }
}

const osdJson = (
  { id, isUp, pgsBefore, pgsAfter, gained, released, usage }: OsdChange,
  measured: Measured,
) => ({
  id,
  up: isUp,
  pgs_before: pgsBefore,
  pgs_after: pgsAfter,
  bytes_gained: measured(gained),
  bytes_released: measured(released),
  usage:
    usage === undefined
      ? null
      : {
          total: usage.total,
          estimated: usage.isEstimated,
          before: Math.round(usage.before),
          after: Math.round(usage.after),
          peak: Math.round(usage.peak),
          level_before: usage.levelBefore,
          level_after: usage.levelAfter,
        },
})

const predictionJson = ({ pools, osds, health, unavailable, caveats }: Prediction, measured: Measured) => ({
  unavailable,
  caveats,
  health: health.map(({ code, change, check: { severity, summary, detail } }) => ({
    code,
    change,
    severity: healthStatusName(severity),
    summary,
    detail,
  })),
  pools: pools.map((pool) => poolJson(pool, measured)),
  osds: osds.map((osd) => osdJson(osd, measured)),
})

export const rehearsalJson = ({ snapshot: { map, statistics }, release, replies, prediction }: Rehearsal) => {
  const measured: Measured = (value) => (statistics === undefined ? null : Math.round(value))
  return {
    fsid: map.fsid,
    epoch: map.epoch,
    release: releaseName(release),
    has_statistics: statistics !== undefined,
    steps: replies.map(({ words, reply: { code, text, data } }) => ({
      words,
      code,
      text,
      output: isUtf8(data) ? data.toString() : null,
    })),
    prediction: prediction === undefined ? null : predictionJson(prediction, measured),
  }
}
