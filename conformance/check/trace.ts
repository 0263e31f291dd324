/** The checks of `make check` with real monitors: their leader is killed, and TLC checks their traces and corrupted copies. */
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '../../src/base/assert.ts'
import { readTrace } from '../../src/cli/read-trace.ts'
import type { TraceLine } from '../../src/trace/line.ts'
import { isAccept, withChangedLines, withoutSyncBefore } from '../effect/corrupt.ts'
import { type Effects, readEffects } from '../effect/read.ts'
import { checkEffects } from '../effect/tlc-check.ts'
import { ROOT } from '../generate/chart.ts'
import { electionAdapter, electionLines } from '../election/adapter.ts'
import { paxosAdapter } from '../paxos/adapter.ts'
import { checkTraceWithTlc } from '../paxos/tlc-check.ts'
import type { TlcTraceResult } from '../trace/tlc.ts'
import { trimsOf } from '../paxos/trims.ts'
import { copyTraces, runRealQuorum } from '../trace/cluster.ts'
import { toCheck, writeReportPage } from '../trace/verdict.ts'
import { lineText, walk } from '../trace/walk.ts'
import type { Check, CheckResult } from './contract.ts'

const group = 'Three real monitors take writes, and their leader is killed'

/** Keeps the traces of the last run, and their page. */
export const TRACES = join(ROOT, '.cache/check')
export const PAGE = join(TRACES, 'trace.html')

const STEPS_SHOWN_MAX = 8

/** The trace lines of all monitors, in an order in which they may have happened. */
interface Trace {
  readonly lines: readonly TraceLine[]
  readonly rankOf: ReadonlyMap<string, number>
  readonly effects: Effects
  /** Why the production handlers do not accept the lines, if they do not. */
  readonly mismatch: string | undefined
}

const orThrow = <A>(result: E.Either<string, A>): A => {
  if (E.isLeft(result)) throw new Error(result.left)
  return result.right
}

/** Runs the monitors, reads their traces, and writes PAGE. Errors: rejects when the cluster fails to run, or a trace is incomplete. */
const recordTrace = async (): Promise<Trace> => {
  const run = orThrow(await runRealQuorum('lostLeader'))
  const files = await copyTraces(run, TRACES)
  await run.remove()
  const perNode = await Promise.all([...files.values()].map(async (path) => orThrow(await readTrace(path))))
  const rankOf = new Map([...files.keys()].map((name, rank) => [name, rank]))
  const election = walk(
    electionAdapter(rankOf),
    perNode.map((lines) => electionLines(lines, rankOf)),
  )
  const paxos = walk(paxosAdapter(rankOf, trimsOf(perNode)), perNode)
  const checks = [toCheck('election', election, perNode), toCheck('paxos', paxos, perNode)]
  await writeReportPage({ title: 'make check', names: [...files.keys()], perNode, checks }, PAGE)
  const mismatch = [election, paxos].find(({ verdict }) => verdict !== 'conforms')?.explanation.join('\n')
  return { lines: paxos.taken, rankOf, effects: orThrow(await readEffects(files)), mismatch }
}

let recordedTrace: Promise<Trace> | undefined

const withTrace = (check: (trace: Trace) => Promise<CheckResult>) => async (): Promise<CheckResult> =>
  check(await (recordedTrace ??= recordTrace()))

const checkWithTlc = async ({ lines, rankOf }: Pick<Trace, 'lines' | 'rankOf'>): Promise<TlcTraceResult> =>
  orThrow(await checkTraceWithTlc(lines, rankOf))

const checkTrace = async (trace: Trace): Promise<CheckResult> => {
  if (trace.mismatch !== undefined) return { summary: 'the handlers refuse it', failure: trace.mismatch }
  const { takenCount, lineCount, beyond, refused, stateCount: states } = await checkWithTlc(trace)
  if (beyond.length > 0) return { states, summary: 'not checked to its end', failure: beyond.join('\n') }
  if (takenCount === lineCount) return { states, summary: `accepted, all ${lineCount} steps` }
  const before = trace.lines.slice(0, trace.lines.map(lineText).indexOf(refused[0] ?? ''))
  const lastSteps = before.filter(({ machine }) => machine === 'paxos').slice(-STEPS_SHOWN_MAX)
  return {
    states,
    summary: `refused at step ${takenCount + 1}`,
    failure: [
      'The last steps that MonPaxos allows:',
      ...lastSteps.map((line) => `  ${lineText(line)}`),
      'The step that it does not allow:',
      ...refused.map((line) => `  ${line}`),
    ].join('\n'),
  }
}

/** Removes the last ACCEPT before the last commit, so that the leader appears to commit a value that is not on every disk. */
const checkCorruptedCopy = async ({ lines, rankOf }: Trace): Promise<CheckResult> => {
  const commit = lines.findLastIndex(({ action }) => action === 'CommitWritten')
  const removedLine = expectDefined(
    lines.slice(0, commit).findLast(({ action }) => action === 'HandleAccept'),
    'an ACCEPT before the last commit',
  )
  const { takenCount, lineCount, stateCount } = await checkWithTlc({
    lines: lines.filter((line) => line !== removedLine),
    rankOf,
  })
  return takenCount < lineCount
    ? { states: stateCount, summary: `refused at step ${takenCount + 1}` }
    : {
        states: stateCount,
        summary: 'accepted',
        failure: `TLC accepts the trace even without ${lineText(removedLine)}`,
      }
}

const checkRealEffects = async ({ effects, lines }: Trace): Promise<CheckResult> => {
  const { verdict, text, stateCount: states = 0 } = await checkEffects(effects, lines)
  return verdict === 'conforms'
    ? { states, summary: `accepted, ${text}` }
    : {
        states,
        summary: verdict === 'violates' ? 'refused' : 'NOT CHECKED',
        failure: `${text}\nThe traces: ${TRACES}`,
      }
}

const checkUnsyncedCopy = async ({ effects }: Trace): Promise<CheckResult> => {
  const [peon = ''] = [...effects].find(([, lines]) => lines.some(isAccept)) ?? []
  const copy = withChangedLines(effects, peon, withoutSyncBefore(isAccept))
  const { text, stateCount: states = 0 } = await checkEffects(copy)
  return text.includes('sends ACCEPT before')
    ? { states, summary: `refused at step ${states - 1}` }
    : { states, summary: 'not refused for that reason', failure: text }
}

/** The checks of the real traces and of their corrupted copies. They share one run of the monitors if the same process runs both. */
export const TRACE_CHECKS: readonly Check[] = [
  { group, title: 'TLC accepts their trace as a behaviour of Paxos', run: withTrace(checkTrace) },
  { group, title: 'TLC refuses a copy with a commit that lacks a vote', run: withTrace(checkCorruptedCopy) },
  { group, title: 'TLC accepts their syncs, messages and replies', run: withTrace(checkRealEffects) },
  { group, title: 'TLC refuses a copy with an ACCEPT before its sync', run: withTrace(checkUnsyncedCopy) },
]
