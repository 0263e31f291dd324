/** Formats the result of `monclave whatif` as JSON, with nothing left out. docs/reference/formats.md describes the fields. */
import { isUtf8 } from 'node:buffer'
import { healthStatusName } from '#ceph/codec/type/health.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import type { Prediction, WhatifResult } from './evaluate.ts'
import type { OsdChange } from './fullness.ts'
import type { Amount, PoolChange } from './movement.ts'
import { type Finding, isHarm, verdictOf } from './verdict/finding.ts'

/** Formats a number that depends on statistics; returns null without statistics. */
type FormatStatistic = (value: number) => number | null

const poolJson = (pool: PoolChange, formatStatistic: FormatStatistic) => {
  const amount = ({ pgs, objects, bytes }: Amount) => ({
    pgs,
    objects: formatStatistic(objects),
    bytes: formatStatistic(bytes),
  })
  return {
    id: Number(pool.id),
    name: pool.name,
    status: pool.status,
    stored: amount(pool.stored),
    moved: amount(pool.moved),
    moving_already: amount(pool.movingAlready),
    misplaced_objects: formatStatistic(pool.objects.misplaced),
    degraded_objects: formatStatistic(pool.objects.degraded),
    conditions: {
      before: pool.before,
      at_once: pool.atOnce,
      worse: pool.worse,
      worst: pool.worst,
      in_the_end: pool.inTheEnd,
    },
    stuck_remapped: pool.counts.stuck,
    pgs: pool.pgs.map(({ seed, before, up, atOnce, inTheEnd, bytes }) => ({
      pgid: `${pool.id}.${seed.toString(16)}`,
      acting_before: before.acting,
      up_before: before.up,
      up,
      at_once: atOnce,
      in_the_end: inTheEnd,
      bytes_moved: formatStatistic(bytes),
    })),
  }
}

const osdJson = (
  { id, isUp, pgsBefore, pgsAfter, gained, released, usage }: OsdChange,
  formatStatistic: FormatStatistic,
) => ({
  id,
  up: isUp,
  pgs_before: pgsBefore,
  pgs_after: pgsAfter,
  bytes_gained: formatStatistic(gained),
  bytes_released: formatStatistic(released),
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

export const findingJson = (finding: Finding) => ({
  verdict: verdictOf([finding]),
  reason: finding.reason,
  remedy: finding.remedy ?? null,
})

const predictionJson = (
  { pools, osds, health, findings, outages, caveats }: Prediction,
  formatStatistic: FormatStatistic,
) => ({
  verdict: verdictOf(findings),
  unavailable: findings.filter(isHarm).map(({ reason }) => reason),
  findings: findings.map((finding) => ({
    ...findingJson(finding),
    first_step: finding.steps?.[0] ?? null,
    last_step: finding.steps?.[1] ?? null,
  })),
  unavailable_already: outages,
  caveats,
  health: health.map(({ code, change, check: { severity, summary, detail } }) => ({
    code,
    change,
    severity: healthStatusName(severity),
    summary,
    detail,
  })),
  pools: pools.map((pool) => poolJson(pool, formatStatistic)),
  osds: osds.map((osd) => osdJson(osd, formatStatistic)),
})

export const stepsJson = (replies: WhatifResult['replies']) =>
  replies.map(({ words, reply: { code, text, data } }) => ({
    words,
    code,
    text,
    output: isUtf8(data) ? data.toString() : null,
  }))

export const whatifResultJson = ({
  snapshot: { map, statistics },
  release,
  replies,
  prediction,
}: WhatifResult) => {
  const formatStatistic: FormatStatistic = (value) => (statistics === undefined ? null : Math.round(value))
  return {
    fsid: map.fsid,
    epoch: map.epoch,
    release: releaseName(release),
    has_statistics: statistics !== undefined,
    steps: stepsJson(replies),
    prediction: prediction === undefined ? null : predictionJson(prediction, formatStatistic),
  }
}
