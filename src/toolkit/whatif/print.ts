/** Formats the result of `monclave whatif` to fit on one screen. Each list shows its most important entries, and counts the rest. */
import { isUtf8 } from 'node:buffer'
import { printBytes, printCount } from '#base/si-units.ts'
import { printable } from '#base/text.ts'
import { type Column, printTable } from '#base/text-table.ts'
import { healthStatusName } from '#ceph/codec/type/health.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import { errnoName } from '#ceph/errno.ts'
import { ancestorName } from '#ceph/map/crush/location.ts'
import { countOsds } from '#ceph/map/osd-map/osd-map.ts'
import type { Snapshot } from './dumps.ts'
import type { Prediction, WhatifResult } from './evaluate.ts'
import { LEVELS, type OsdChange, ratioOf, type Usage } from './fullness.ts'
import { sumOf } from './health.ts'
import type { Hold } from './hold.ts'
import type { PoolChange } from './movement.ts'
import { NAMES_MAX, truncatedList } from './name-list.ts'
import { printStep } from './procedure/procedure.ts'
import { isHarm } from './verdict/finding.ts'
import type { StepFinding } from './verdict/judge.ts'

const LINE_CHARS_MAX = 100
const POOLS_MAX = 6
const OSDS_MAX = 5
const CHECKS_MAX = 8
const STEPS_MAX = 10
const DOUBTS_MAX = 4
const RATIO_PRECISION = 0.001

export const formatBytes = (count: number): string => printBytes(BigInt(Math.round(count)))
const formatObjects = (count: number): string => printCount(BigInt(Math.round(count)))
export const percent = (ratio: number): string => `${(100 * ratio).toFixed(1)}%`

const truncateLine = (text: string): string =>
  text.length <= LINE_CHARS_MAX ? text : `${text.slice(0, LINE_CHARS_MAX - 4)} ...`

/** Formats a table. The first `leftCount` columns are left-aligned, for names; the other columns are right-aligned, for numbers. */
export const table = (
  headings: readonly string[],
  leftCount: number,
  rows: readonly (readonly string[])[],
): string[] =>
  printTable(
    headings.map((heading, i): Column => ({ heading, align: i < leftCount ? 'left' : 'right' })),
    rows.map((row) => row.map((cell) => printable([cell]))),
  )
    .trimEnd()
    .split('\n')
    .map((line) => line.trimEnd())

const replyLines = ({ words, reply: { code, text, data } }: WhatifResult['replies'][number]): string[] => [
  truncateLine(`> ${printStep(words)}`),
  ...(code < 0 ? [`  Error ${errnoName(code)}: ${text.trim()}`] : []),
  ...(code >= 0 && text.trim() !== '' ? [truncateLine(`  ${text.trim().replaceAll('\n', ' ')}`)] : []),
  ...(data.length === 0
    ? []
    : isUtf8(data) && !data.includes(0)
      ? data.toString().trimEnd().split('\n')
      : [`  ${data.length} bytes of binary output; -o FILE saves those of the last command`]),
]

export const stepLines = (replies: WhatifResult['replies']): readonly string[] =>
  replies.length <= STEPS_MAX
    ? replies.flatMap(replyLines)
    : [
        ...replies.slice(0, 1).flatMap(replyLines).slice(0, 1),
        `  (${replies.length - 2} more steps are accepted; -f json lists them)`,
        ...replies.slice(-1).flatMap(replyLines),
      ]

const countNewlyInactive = ({ worst }: PoolChange): number => worst.inactive + worst.down

const poolLines = ({ pools }: Prediction, hasSizes: boolean): string[] => {
  const affectedPools = pools
    .filter(
      (pool) => pool.status !== 'kept' || pool.moved.pgs + pool.worst.degraded + countNewlyInactive(pool) > 0,
    )
    .sort(
      (a, b) =>
        countNewlyInactive(b) - countNewlyInactive(a) ||
        b.moved.bytes - a.moved.bytes ||
        b.moved.pgs - a.moved.pgs,
    )
  if (affectedPools.length === 0) {
    const moves = pools.some(({ counts }) => counts.interim > 0)
      ? 'Data moves only between the steps'
      : 'No data moves'
    return [`${moves}, and no PG becomes degraded or inactive.`]
  }
  const row = (name: string, rowPools: readonly PoolChange[]): readonly string[] => [
    name,
    String(sumOf(rowPools, ({ stored }) => stored.pgs)),
    String(sumOf(rowPools, ({ moved }) => moved.pgs)),
    ...(hasSizes
      ? [
          formatObjects(sumOf(rowPools, ({ moved }) => moved.objects)),
          formatBytes(sumOf(rowPools, ({ moved }) => moved.bytes)),
        ]
      : []),
    String(sumOf(rowPools, ({ worst }) => worst.degraded)),
    String(sumOf(rowPools, countNewlyInactive)),
  ]
  const rest = affectedPools.length > POOLS_MAX ? affectedPools.slice(POOLS_MAX - 1) : []
  const sizes = hasSizes ? ['OBJECTS MOVED', 'BYTES MOVED'] : []
  return table(['POOL', 'PGS', 'PGS MOVED', ...sizes, 'NEWLY DEGRADED', 'NEWLY INACTIVE'], 1, [
    ...affectedPools
      .slice(0, affectedPools.length - rest.length)
      .map((pool) => row(pool.status === 'kept' ? pool.name : `${pool.name} (${pool.status})`, [pool])),
    ...(rest.length === 0 ? [] : [row(`(${rest.length} more)`, rest)]),
    ...(pools.length > 1 ? [row('(all pools)', pools)] : []),
  ])
}

const outcomeLines = ({ pools }: Prediction, hasSizes: boolean): string[] => {
  const alreadyMovingPgs = sumOf(pools, ({ movingAlready }) => movingAlready.pgs)
  const size = hasSizes ? ` (${formatBytes(sumOf(pools, ({ movingAlready }) => movingAlready.bytes))})` : ''
  const unrecoveredCounts = (['degraded', 'inactive', 'down'] as const)
    .map((condition) => [sumOf(pools, ({ inTheEnd }) => inTheEnd[condition]), condition] as const)
    .filter(([count]) => count > 0)
  const stuck = sumOf(pools, ({ counts }) => counts.stuck)
  return [
    ...(alreadyMovingPgs === 0
      ? []
      : [`Without this change, ${alreadyMovingPgs} PGs${size} would move: they are remapped now.`]),
    ...(unrecoveredCounts.length === 0
      ? []
      : [`PGs that do not recover: ${unrecoveredCounts.map((pair) => pair.join(' ')).join(', ')}.`]),
    ...(stuck === 0 ? [] : [`${stuck} PGs stay remapped, because CRUSH finds too few OSDs that are up.`]),
  ]
}

const usedFraction = (usage: Usage | undefined, when: 'before' | 'after'): number =>
  usage === undefined ? 0 : usage[when] / usage.total

const osdLines = ({ osds, map }: Prediction, hasSizes: boolean): string[] => {
  const upOsds = osds.filter(({ isUp }) => isUp)
  const fullest = (when: 'before' | 'after'): readonly OsdChange[] => {
    const pgs = when === 'before' ? 'pgsBefore' : 'pgsAfter'
    return upOsds.toSorted(
      (a, b) => usedFraction(b.usage, when) - usedFraction(a.usage, when) || b[pgs] - a[pgs],
    )
  }
  const sorted = fullest('after')
  const listedOsds = new Set([...sorted.slice(0, OSDS_MAX), ...fullest('before').slice(0, 1)])
  const rows = [...listedOsds].map(({ id, usage, pgsBefore, pgsAfter }) => [
    `osd.${id}`,
    ancestorName(map.crush, id, 'host') ?? '',
    `${pgsBefore} -> ${pgsAfter}`,
    ...(hasSizes
      ? [
          usage === undefined
            ? '?'
            : `${percent(usedFraction(usage, 'before'))} -> ${percent(usedFraction(usage, 'after'))}`,
        ]
      : []),
  ])
  const thresholdLines = LEVELS.toReversed().flatMap((level) => {
    const names = sorted
      .filter(({ usage }) => usage?.levelAfter === level)
      .filter(({ usage }) => LEVELS.indexOf(usage?.levelBefore ?? level) < LEVELS.indexOf(level))
      .map(({ id }) => `osd.${id}`)
    return names.length === 0
      ? []
      : [`Newly above ${level} (${percent(ratioOf(map, level))}): ${truncatedList(names)}`]
  })
  if (rows.length === 0) return []
  return [...table(['FULLEST', 'HOST', 'PGS', ...(hasSizes ? ['USED'] : [])], 2, rows), ...thresholdLines]
}

/** The tables of OSDs and health checks show the cluster after the last step; these lines say where it was worse before. */
const interimLines = ({ pools, osds, fullest }: Prediction): string[] => {
  const finalRatio = osds.reduce(
    (max, { usage, isUp }) => Math.max(max, isUp ? usedFraction(usage, 'after') : 0),
    0,
  )
  const counts = (field: 'worse' | 'worst'): string =>
    `${sumOf(pools, (pool) => pool[field].degraded)} PGs are newly degraded and ${sumOf(pools, (pool) => pool[field].inactive + pool[field].down)} newly inactive`
  return [
    ...(counts('worse') === counts('worst')
      ? []
      : [`That counts all steps. After the last, ${counts('worse')}.`]),
    ...(fullest === undefined || fullest.ratio < finalRatio + RATIO_PRECISION
      ? []
      : [`Before the last step, osd.${fullest.osd} is up to ${percent(fullest.ratio)} full.`]),
  ]
}

const healthLines = ({ health }: Prediction): string[] => [
  ...health.slice(0, CHECKS_MAX).map(({ code, change, check }) => {
    const label = change === 'cleared' ? 'cleared' : healthStatusName(check.severity)
    return truncateLine(`${label.padEnd('HEALTH_WARN'.length)} ${code}: ${check.summary}`)
  }),
  ...(health.length > CHECKS_MAX
    ? [truncateLine(`also ${truncatedList(health.slice(CHECKS_MAX).map(({ code }) => code))}`)]
    : []),
]

/** What `--hold` has written to `path`. */
export const holdLines = (path: string, { commands, held, unheld }: Hold): readonly string[] => [
  `${path}: ${commands.length} commands keep ${held} of ${held + unheld.length} moving PGs in place. The prediction is without them.`,
  ...[...new Set(unheld.map(({ reason }) => reason))]
    .slice(0, NAMES_MAX)
    .map(
      (reason) =>
        `Cannot hold ${truncatedList(unheld.filter((pg) => pg.reason === reason).map(({ pgid }) => pgid))}: ${reason}.`,
    ),
]

/** The end of the last line. */
export const closingWords = (outages: readonly string[] = []): string =>
  `${outages.length === 0 ? '' : `UNAVAILABLE ALREADY: ${truncatedList(outages, '; ')}. `}The cluster was not changed.`

const verdictLines = ({ prediction, replies }: WhatifResult): readonly string[] => {
  const unchanged = closingWords(prediction?.outages)
  if (prediction === undefined)
    return [
      `The monitor would refuse ${replies.length > STEPS_MAX ? (replies.at(-1)?.place ?? '') : 'this'}, so nothing is predicted. ${unchanged}`,
    ]
  const describe = ({ reason, steps }: StepFinding): string => {
    if (steps === undefined) return `${reason} (once the monitor marks the stopped OSDs out)`
    return replies.length === 1
      ? reason
      : `${reason} (${[...new Set(steps.map((at) => replies[at]?.place))].join(' to ')})`
  }
  const { findings, outages } = prediction
  if (findings.length === 0)
    return [`No ${outages.length === 0 ? '' : 'further '}data would become unavailable. ${unchanged}`]
  const [harms, doubts] = [findings.filter(isHarm), findings.filter((finding) => !isHarm(finding))]
  return [
    ...doubts
      .slice(0, DOUBTS_MAX)
      .flatMap((finding) => [`Uncertain: ${describe(finding)}.`, `  To settle it, ${finding.remedy ?? ''}.`]),
    ...(doubts.length > DOUBTS_MAX
      ? [`-f json lists ${doubts.length - DOUBTS_MAX} more uncertainties.`]
      : []),
    harms.length > 0
      ? `DATA WOULD BECOME UNAVAILABLE: ${truncatedList(harms.map(describe), '; ')}. ${unchanged}`
      : `CANNOT TELL whether data would become unavailable. ${unchanged}`,
  ]
}

export const clusterLine = ({ map }: Snapshot, release: number): string =>
  `Cluster ${map.fsid} (${releaseName(release)}), epoch ${map.epoch}: ${countOsds(map)} OSDs, ${sumOf([...map.pools.values()], ({ pgNum }) => pgNum)} PGs`

export const joinSections = (sections: readonly (readonly string[])[]): string =>
  sections.flatMap((lines) => (lines.length === 0 ? [] : [printable(lines)])).join('\n\n')

/** Formats the replies and the prediction as text, without a final newline. `notes` are printed above the verdict. */
export const printWhatifResult = (result: WhatifResult, notes: readonly string[] = []): string => {
  const { snapshot, release, replies, prediction } = result
  const { statistics } = snapshot
  const hasSizes = statistics !== undefined
  return joinSections([
    [clusterLine(snapshot, release), ...stepLines(replies)],
    ...(prediction === undefined
      ? []
      : [
          [
            ...poolLines(prediction, hasSizes),
            ...interimLines(prediction),
            ...outcomeLines(prediction, hasSizes),
          ],
          osdLines(prediction, hasSizes),
          healthLines(prediction),
          prediction.caveats,
        ]),
    notes,
    verdictLines(result),
  ])
}
