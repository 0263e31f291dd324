/**
 * `monclave check-logs`: checks whether the logs of Ceph's own monitors follow the specification.
 *
 * The checker runs the production handlers and not TLC, so the build can include it.
 */
import * as E from 'fp-ts/lib/Either.js'
import { Converter } from '../ceph-log/convert.ts'
import { parseMicroseconds, positionText } from '../ceph-log/entry.ts'
import { checkSteps, type LogVerdict, type RefusedStep } from '../ceph-log/model/check.ts'
import { combineSurveys, type LoggedQuorum } from '../ceph-log/survey.ts'
import { EXIT, progressReporter } from './check-result.ts'
import { catchReadError } from './read-lines.ts'
import { stepsOf, surveyLogs, type MonitorLog, type Period } from './read-logs.ts'

export interface CheckOptions {
  readonly since?: string
  readonly until?: string
}

const parsePeriod = ({ since, until }: CheckOptions): E.Either<string, Period> => {
  for (const [name, text] of Object.entries({ since, until }))
    if (text !== undefined && (!/^\d{4}-/.test(text) || Number.isNaN(parseMicroseconds(text))))
      return E.left(
        `--${name} ${text}: not a time; write it as in the logs, such as 2026-03-01T12:00:00+0000`,
      )
  return E.right({
    since: since === undefined ? -Infinity : parseMicroseconds(since),
    until: until === undefined ? Infinity : parseMicroseconds(until),
  })
}

const sum = (counts: Iterable<number>): number => [...counts].reduce((total, count) => total + count, 0)
const row = (count: number, what: string): string => `${count.toLocaleString('en').padStart(11)}  ${what}`

const countsText = (
  { actions, factCount, assumed }: LogVerdict,
  converters: readonly Converter[],
): readonly string[] => {
  const paxos = (action: string): number => actions.paxos.get(action) ?? 0
  const leftOut = (kind: keyof Converter['leftOut']): number =>
    sum(converters.map((converter) => converter.leftOut[kind]))
  return [
    'checked:',
    row(sum(actions.election.values()), `steps of elections; quorums formed: ${paxos('LeaderInit')}`),
    row(sum(actions.paxos.values()), `steps of Paxos; values committed: ${paxos('CommitWritten')}`),
    row(factCount, 'fields that the logs show in these steps'),
    'not shown by the logs, so not checked:',
    row(assumed.values, 'values that were proposed: only their lengths are compared'),
    row(assumed.states, 'states at the start of a log or a process, or in a store sync'),
    row(assumed.messages, 'messages whose sending is in no log'),
    row(assumed.electionSteps, 'election steps from an unknown state, or with a strategy other than classic'),
    row(leftOut('cutOff'), 'last steps of a process or a log, which may lack lines'),
    row(leftOut('unhandled'), 'unhandled messages, such as those from an earlier epoch'),
    row(leftOut('outside'), 'messages from a time for which not all logs have enough detail'),
  ]
}

const refusedText = ({ step, place, reason }: RefusedStep): string =>
  `${positionText(place)}: mon.${step.node}, ${step.action} at ${step.entry.time}: ${reason}`

const conclusionOf = (
  { verdict, refused, actions, assumed }: LogVerdict,
  { isClassic, size }: LoggedQuorum,
  logs: readonly MonitorLog[],
): readonly [code: number, ...lines: string[]] => {
  const [first, ...others] = refused.map(refusedText)
  if (verdict === 'outOfModel')
    return [
      EXIT.notChecked,
      first ?? '',
      'NOT CHECKED from that line on. Check the time before it with --until, and the time after the change with --since.',
    ]
  if (verdict === 'violates')
    return [
      EXIT.violates,
      first ?? '',
      ...others.map((text) => `  also stopped: ${text}`),
      'DOES NOT CONFORM. If lines are missing there, as after a change of the debug levels, use --since or --until.',
    ]
  if (actions.paxos.size + actions.election.size === 0)
    return [
      EXIT.notChecked,
      'NOT CHECKED: the logs have no start, election or lease in the time that all of them cover.',
    ]
  if (!isClassic)
    return [
      EXIT.notChecked,
      'Paxos conforms. Elections are NOT CHECKED: their strategy is not the classic one.',
    ]
  if (logs.length < size && assumed.messages > 0)
    return [
      EXIT.notChecked,
      `NOT CHECKED: a monitor that took part has no log. There is no violation in the logs of ${logs.length} of ${size} monitors`,
    ]
  return [
    EXIT.conforms,
    logs.length < size ? `conforms, in the logs of ${logs.length} of ${size} monitors` : 'conforms',
  ]
}

/** Prints the result and returns the exit code. Errors: a message when the input cannot be checked. */
export const checkLogs = async (
  paths: readonly string[],
  options: CheckOptions,
  print: (text: string) => void,
): Promise<E.Either<string, number>> => {
  const period = parsePeriod(options)
  if (E.isLeft(period)) return period
  const logs = await surveyLogs(paths, period.right, print)
  if (E.isLeft(logs)) return logs
  const quorum = combineSurveys(logs.right.map(({ survey }) => survey))
  const monitors = logs.right.map((log) => {
    const converter = new Converter(log.survey, quorum)
    return { ...log, converter, steps: stepsOf(log, period.right, converter) }
  })
  const verdict = await catchReadError(
    paths.join(', '),
    checkSteps(monitors, quorum, progressReporter(print)).then(E.right),
  )
  if (E.isLeft(verdict)) return verdict
  const [code, ...lines] = conclusionOf(verdict.right, quorum, logs.right)
  const counts = countsText(
    verdict.right,
    monitors.map(({ converter }) => converter),
  )
  for (const line of [...counts, ...lines]) print(line)
  return E.right(code)
}
