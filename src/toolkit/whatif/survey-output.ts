/** Formats the result of `monclave whatif --each`, as a table and as JSON. */
import { releaseName } from '#ceph/codec/type/release.ts'
import { findingJson, stepsJson } from './json.ts'
import { closingWords, clusterLine, formatBytes, joinSections, percent, stepLines, table } from './print.ts'
import type { Failure, Survey } from './survey.ts'
import { type Finding, isHarm, type Verdict, verdictOf, VERDICTS } from './verdict/finding.ts'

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

const verdictWord = (verdict: Verdict | undefined): string =>
  verdict === undefined ? 'noout' : VERDICT_WORDS[verdict]

const quorumOf = ({ quorum }: Failure): string => QUORUM_WORDS[verdictOf(quorum.findings)]

const remarkOf = ({ fits, unrecoveredPgs }: Failure): string =>
  fits === false ? 'no space' : unrecoveredPgs > 0 ? `${unrecoveredPgs} PGs stay degraded` : ''

const countsOf = (verdicts: readonly (Verdict | undefined)[]): string =>
  [...VERDICTS.toReversed(), undefined]
    .map((verdict) => [verdicts.filter((one) => one === verdict).length, verdictWord(verdict)] as const)
    .flatMap(([count, word]) => (count === 0 ? [] : `${count} ${word}`))
    .join(', ')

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

export const printSurvey = ({
  snapshot,
  release,
  type,
  replies,
  failures,
  outages,
  caveats,
}: Survey): string => {
  const rows = failures
    .filter(({ verdict }, i) => i < ROWS_MAX || verdict !== 'available')
    .map((failure) => {
      const { name, ioVerdict, recoveryVerdict, inactivePgs, movedPgs, movedBytes, fullest } = failure
      const recovery = [
        snapshot.statistics === undefined ? `${movedPgs} PGs` : formatBytes(movedBytes),
        fullest === undefined ? 'unknown' : `osd.${fullest.osd} ${percent(fullest.ratio)}`,
        remarkOf(failure),
      ]
      return [
        name,
        verdictWord(ioVerdict),
        quorumOf(failure),
        String(inactivePgs),
        verdictWord(recoveryVerdict),
        ...recovery.map((cell) => (recoveryVerdict === undefined ? '' : cell)),
      ]
    })
  const headings = [
    type.toUpperCase(),
    'I/O AT ONCE',
    'QUORUM',
    'INACTIVE PGS',
    'RECOVERY',
    'TO MOVE',
    'FULLEST AFTER',
    '',
  ]
  const isRecoveryWorse = failures.some(({ verdict, ioVerdict }) => verdict !== ioVerdict)
  return joinSections([
    [clusterLine(snapshot, release), ...stepLines(replies)],
    [
      ...table(headings, 3, rows),
      ...(rows.length < failures.length
        ? [`(${failures.length - rows.length} more are ok; -f json lists them)`]
        : []),
    ],
    caveats,
    reasonLines(failures),
    [
      ...(isRecoveryWorse ? ['For a reboot, which needs no recovery, add the step `osd set noout`.'] : []),
      `${failures.length} failures. I/O at once: ${countsOf(failures.map(({ ioVerdict }) => ioVerdict))}. Recovery: ${countsOf(failures.map(({ recoveryVerdict }) => recoveryVerdict))}. ${closingWords(outages)}`,
    ],
  ])
}

export const surveyJson = (survey: Survey) => {
  const { snapshot, release, type, replies, failures, outages, caveats } = survey
  const hasStatistics = snapshot.statistics !== undefined
  return {
    fsid: snapshot.map.fsid,
    epoch: snapshot.map.epoch,
    release: releaseName(release),
    has_statistics: hasStatistics,
    type,
    verdict: surveyVerdict(survey),
    steps: stepsJson(replies),
    unavailable_already: outages,
    caveats,
    failures: failures.map((failure) => ({
      name: failure.name,
      osds: failure.osds,
      verdict: failure.verdict,
      io_verdict: failure.ioVerdict,
      recovery_verdict: failure.recoveryVerdict ?? null,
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
