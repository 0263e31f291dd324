/** Formats the result of `monclave whatif --each`, as a table and as JSON. */
import { releaseName } from '../codec/type/release.ts'
import { snapshotCaveats } from './caveats.ts'
import { findingJson } from './json.ts'
import { clusterLine, formatBytes, joinSections, percent, table } from './print.ts'
import type { Failure, Survey } from './survey.ts'
import { type Finding, isHarm, type Verdict, verdictOf } from './verdict/finding.ts'

/** Rows after this many are left out if they are all-clears. */
const ROWS_MAX = 20
const REASONS_MAX = 5
const VERDICT_WORDS: Readonly<Record<Verdict, string>> = {
  available: 'ok',
  cannot_tell: 'cannot tell',
  unavailable: 'UNAVAILABLE',
}
const QUORUM_WORDS: Readonly<Record<Verdict, string>> = {
  available: 'kept',
  cannot_tell: 'unknown',
  unavailable: 'lost',
}

export const surveyVerdict = ({ failures }: Survey): Verdict => failures[0]?.verdict ?? 'available'

const quorumOf = ({ quorum }: Failure): string => QUORUM_WORDS[verdictOf(quorum.findings)]

const recoveryOf = ({ fits, unrecoveredPgs }: Failure): string =>
  fits === false
    ? 'no space'
    : unrecoveredPgs > 0
      ? `${unrecoveredPgs} PGs stuck`
      : fits === undefined
        ? 'unknown'
        : 'fits'

/** One line for each kind of finding, with the worst failure that has it. */
const reasonLines = (failures: readonly Failure[]): readonly string[] => {
  const byKind = new Map<string, { readonly name: string; readonly finding: Finding; others: number }>()
  for (const { name, findings } of failures)
    for (const finding of findings) {
      const entry = byKind.get(finding.kind)
      if (entry === undefined) byKind.set(finding.kind, { name, finding, others: 0 })
      else entry.others++
    }
  return [...byKind.values()]
    .sort((a, b) => Number(isHarm(b.finding)) - Number(isHarm(a.finding)))
    .slice(0, REASONS_MAX)
    .flatMap(({ name, finding: { reason, remedy }, others }) => [
      `${name}: ${reason}${others > 0 ? ` (similar for ${others} more)` : ''}.`,
      ...(remedy === undefined ? [] : [`  To settle it, ${remedy}.`]),
    ])
}

export const printSurvey = ({ snapshot, release, type, failures }: Survey): string => {
  const rows = failures
    .filter(({ verdict }, i) => i < ROWS_MAX || verdict !== 'available')
    .map((failure) => {
      const { name, verdict, inactivePgs, movedPgs, movedBytes, fullest } = failure
      const moved = snapshot.statistics === undefined ? `${movedPgs} PGs` : formatBytes(movedBytes)
      return [
        name,
        VERDICT_WORDS[verdict],
        quorumOf(failure),
        String(inactivePgs),
        moved,
        recoveryOf(failure),
        fullest === undefined ? 'unknown' : `osd.${fullest.osd} ${percent(fullest.ratio)}`,
      ]
    })
  const count = (verdict: Verdict): number => failures.filter((failure) => failure.verdict === verdict).length
  return joinSections([
    [clusterLine(snapshot, release)],
    [
      ...table(
        [type.toUpperCase(), 'VERDICT', 'QUORUM', 'INACTIVE PGS', 'TO MOVE', 'RECOVERY', 'FULLEST AFTER'],
        3,
        rows,
      ),
      ...(rows.length < failures.length
        ? [`(${failures.length - rows.length} more are ok; -f json lists them)`]
        : []),
    ],
    snapshotCaveats(snapshot, release),
    reasonLines(failures),
    [
      `${failures.length} failures: ${count('unavailable')} would make data unavailable, ${count('cannot_tell')} cannot be judged, ${count('available')} would not. The cluster was not changed.`,
    ],
  ])
}

export const surveyJson = (survey: Survey) => {
  const { snapshot, release, type, failures } = survey
  const hasStatistics = snapshot.statistics !== undefined
  return {
    fsid: snapshot.map.fsid,
    epoch: snapshot.map.epoch,
    release: releaseName(release),
    has_statistics: hasStatistics,
    type,
    verdict: surveyVerdict(survey),
    caveats: snapshotCaveats(snapshot, release),
    failures: failures.map((failure) => ({
      name: failure.name,
      osds: failure.osds,
      verdict: failure.verdict,
      findings: failure.findings.map(findingJson),
      quorum: quorumOf(failure),
      inactive_pgs: failure.inactivePgs,
      moved: { pgs: failure.movedPgs, bytes: hasStatistics ? failure.movedBytes : null },
      recovery_fits: failure.fits ?? null,
      unrecovered_pgs: failure.unrecoveredPgs,
      fullest: failure.fullest ?? null,
    })),
  }
}
