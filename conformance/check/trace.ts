/** The checks of `make check` with real monitors: their leader is killed, and TLC checks their traces and corrupted copies. */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { readTrace } from '#toolkit/cli/read-trace.ts'
import { electionAdapter, electionLines } from '../graph/election/adapter.ts'
import { ROOT } from '../graph/generate/chart.ts'
import { paxosAdapter } from '../graph/paxos/adapter.ts'
import { trimsOf } from '../graph/paxos/trims.ts'
import { copyTraces } from '../trace/cluster.ts'
import { isAccept, withChangedLines, withoutSyncBefore } from '../trace/effect/corrupt.ts'
import { readEffects } from '../trace/effect/read.ts'
import { requireComplete, type Run, runOf } from '../trace/effect/tlc-check.ts'
import { judgeCopies, type Judgement } from '../trace/judge.ts'
import { runRealQuorum } from '../trace/scenario.ts'
import { toCheck, writeReportPage } from '../trace/verdict.ts'
import { walk } from '../trace/walk.ts'
import type { Check, CheckResult } from './contract.ts'

const group = { label: 'Real trace', heading: 'Three real monitors take writes, and their leader is killed' }

/** Keeps the traces of the last run, and their page. */
const TRACES = join(ROOT, '.cache/check')
export const PAGE = join(TRACES, 'trace.html')

const monitorWith = (run: Run, action: string): string =>
  expectDefined(
    [...run].find(([, lines]) => lines.some((line) => line.action === action)),
    `a step ${action}`,
  )[0]

const CORRUPTIONS: readonly (readonly [what: string, reason: RegExp, corrupt: (run: Run) => Run])[] = [
  [
    'a commit that lacks a vote',
    /acceptedBy/,
    (run) =>
      withChangedLines(run, monitorWith(run, 'HandleAccept'), (lines) =>
        lines.toSpliced(
          lines.findIndex(({ action }) => action === 'HandleAccept'),
          1,
        ),
      ),
  ],
  [
    'an ACCEPT before its fsync',
    /sends ACCEPT before/,
    (run) => withChangedLines(run, monitorWith(run, 'HandleBegin'), withoutSyncBefore(isAccept)),
  ],
]

interface Trace {
  /** Of the run, and then of each corrupted copy. */
  readonly judgements: readonly Judgement[]
  /** Why the production handlers do not accept the lines, if they do not. */
  readonly mismatch: string | undefined
}

const orThrow = <A>(result: E.Either<string, A>): A => {
  if (E.isLeft(result)) throw new Error(result.left)
  return result.right
}

/** Runs the monitors, reads their traces, and writes PAGE. Errors: rejects when the cluster fails to run, or a trace is incomplete. */
const recordTrace = async (): Promise<Trace> => {
  await rm(TRACES, { recursive: true, force: true })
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
  const mismatch = [election, paxos].find(({ verdict }) => verdict !== 'conforms')?.explanation.join('\n')
  const effects = orThrow(await readEffects(files))
  const original = runOf(files.keys(), perNode.flat(), effects)
  const judgements = await judgeCopies([original, ...CORRUPTIONS.map(([, , corrupt]) => corrupt(original))])
  const complete = judgements.map((judgement) => requireComplete(judgement, effects))
  const { verdict, text } = expectDefined(complete[0], 'a judgement')
  const conclusion = { by: 'tlc', verdict, text: `TLC: ${text}` } as const
  await writeReportPage({ title: 'make check', names: [...files.keys()], perNode, checks, conclusion }, PAGE)
  return { judgements: complete, mismatch }
}

let recordedTrace: Promise<Trace> | undefined

const checkTrace = async (): Promise<CheckResult> => {
  const { judgements, mismatch } = await (recordedTrace ??= recordTrace())
  if (mismatch !== undefined) return { summary: 'the handlers refuse it', failure: mismatch }
  const { verdict, text, stateCount: states } = expectDefined(judgements[0], 'a judgement')
  if (verdict === 'conforms') return { states, summary: `accepted, ${text}` }
  return {
    states,
    summary: verdict === 'violates' ? 'refused' : 'NOT CHECKED',
    failure: `${text}\nThe traces: ${TRACES}`,
  }
}

const checkCopy = async (at: number, reason: RegExp): Promise<CheckResult> => {
  const { judgements } = await (recordedTrace ??= recordTrace())
  const { text, line } = expectDefined(judgements[at + 1], 'a judgement')
  return line !== undefined && reason.test(text)
    ? { summary: `refused at ${line.action} of mon.${line.node}` }
    : { summary: 'not refused for that reason', failure: text }
}

/** The checks of the real traces and of their corrupted copies. In one process, they share a run of the monitors and of TLC. */
export const TRACE_CHECKS: readonly Check[] = [
  { name: 'trace', group, title: 'TLC accepts their steps, fsyncs, messages and replies', run: checkTrace },
  ...CORRUPTIONS.map(([what, reason], at) => ({
    name: `trace/copy-${at + 1}`,
    group,
    title: `TLC refuses a copy with ${what}`,
    run: () => checkCopy(at, reason),
  })),
]
