/** The checks of `make check` with real monitors: their leader is killed, and TLC checks their trace and a corrupted copy of it. */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '../../src/base/assert.ts'
import { readTrace } from '../../src/cli/read-trace.ts'
import type { TraceLine } from '../../src/trace/line.ts'
import { electionAdapter, electionLines } from '../election/adapter.ts'
import { paxosAdapter } from '../paxos/adapter.ts'
import { checkTraceWithTlc } from '../paxos/tlc-check.ts'
import type { TlcTraceResult } from '../trace/tlc.ts'
import { trimsOf } from '../paxos/trims.ts'
import { runRealQuorum } from '../trace/cluster.ts'
import { lineText, walk } from '../trace/walk.ts'
import type { Check, CheckResult } from './contract.ts'

const group = 'Three real monitors take writes, and their leader is killed'

const STEPS_SHOWN_MAX = 8

/** The trace lines of all monitors, in an order in which they may have happened. */
interface Trace {
  readonly lines: readonly TraceLine[]
  readonly rankOf: ReadonlyMap<string, number>
}

const orThrow = <A>(result: E.Either<string, A>): A => {
  if (E.isLeft(result)) throw new Error(result.left)
  return result.right
}

/** Runs the monitors and reads their traces. Left: why the traces do not conform. Errors: rejects when the cluster fails to run. */
const recordTrace = async (): Promise<E.Either<string, Trace>> => {
  const { files, remove } = orThrow(await runRealQuorum('lostLeader'))
  const perNode = await Promise.all([...files.values()].map(async (path) => orThrow(await readTrace(path))))
  const rankOf = new Map([...files.keys()].map((name, rank) => [name, rank]))
  const election = walk(
    electionAdapter(rankOf),
    perNode.map((lines) => electionLines(lines, rankOf)),
  )
  const paxos = walk(paxosAdapter(rankOf, trimsOf(perNode)), perNode)
  const failedWalk = [election, paxos].find(({ verdict }) => verdict !== 'conforms')
  if (failedWalk !== undefined) return E.left([...failedWalk.explanation, ...files.values()].join('\n'))
  await remove()
  return E.right({ lines: paxos.taken, rankOf })
}

let recordedTrace: ReturnType<typeof recordTrace> | undefined

const withTrace = (check: (trace: Trace) => Promise<CheckResult>) => async (): Promise<CheckResult> => {
  const trace = await (recordedTrace ??= recordTrace())
  return E.isLeft(trace) ? { summary: 'the trace does not conform', failure: trace.left } : check(trace.right)
}

const checkWithTlc = async ({ lines, rankOf }: Trace): Promise<TlcTraceResult> =>
  orThrow(await checkTraceWithTlc(lines, rankOf))

const checkTrace = async (trace: Trace): Promise<CheckResult> => {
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

/** The checks of the real trace and of its corrupted copy. They share one run of the monitors if the same process runs both. */
export const TRACE_CHECKS: readonly Check[] = [
  { group, title: 'TLC accepts their trace as a behaviour of Paxos', run: withTrace(checkTrace) },
  { group, title: 'TLC refuses a copy with a commit that lacks a vote', run: withTrace(checkCorruptedCopy) },
]
