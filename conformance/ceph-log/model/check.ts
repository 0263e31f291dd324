/**
 * Checks the steps in the logs of Ceph's monitors, with the same checker (trace/walk.ts) and handlers as Monclave's own traces.
 *
 * An unknown part of the state is filled in from the first log line that shows it, so there is only one candidate state at any time.
 * `LoggedElection` and `LoggedPaxos` hold that state, and change it only when they accept a step.
 *
 * It compares every election and Paxos message, epochs, votes, proposal numbers and versions. It also requires that reads have a lease,
 * that a version has one value, and that a restart loses no version, promise or accepted value. Where the logs lack something:
 * - Values are compared by their lengths.
 * - The messages of a monitor that was killed, or whose log is missing, are taken from their receivers' logs, and ordered by timestamps.
 * - The check begins at the first lease that all logs show, or at a start or election.
 * - A store that is empty after a restart counts as a new store.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { longWalk, type LongReport, type Chunks } from '#conformance/trace/long-walk.ts'
import type { Adapter, LineResult } from '#conformance/trace/walk.ts'
import { parseMicroseconds } from '../entry.ts'
import { LoggedStep } from '../step.ts'
import type { LoggedQuorum } from '../survey.ts'
import { LoggedElection } from './election.ts'
import { refusal, type AssumptionCounts, type Refusal } from './finding.ts'
import { LoggedPaxos } from './paxos.ts'

export interface MonitorSteps {
  readonly name: string
  readonly rank: number
  readonly steps: Chunks
}

export interface RefusedStep extends Refusal {
  readonly step: LoggedStep
}

export interface LogVerdict {
  readonly verdict: LongReport['verdict']
  /** The number of accepted steps, by state machine and action. */
  readonly actions: Readonly<Record<LoggedStep['machine'], ReadonlyMap<string, number>>>
  /** The number of logged field values that were compared in those steps. */
  readonly factCount: number
  readonly assumed: AssumptionCounts
  /** The next step of each monitor that is blocked, the most likely cause first. */
  readonly refused: readonly RefusedStep[]
}

const byCause = (a: RefusedStep, b: RefusedStep): number =>
  Number(a.isWaiting) - Number(b.isWaiting) ||
  parseMicroseconds(a.step.entry.time) - parseMicroseconds(b.step.entry.time)

/**
 * When every monitor is blocked, chooses the monitor that may continue by assuming a message that no log shows as sent. A message
 * whose sender's log has ended is preferred, because it cannot appear later. Among equals, the message that was received first is chosen.
 */
const monitorToUnblock = (
  refused: Iterable<RefusedStep>,
  unfinished: ReadonlySet<unknown>,
): string | undefined => {
  const mayAppearLater = ({ step: { args } }: RefusedStep): number =>
    Number(!('from' in args) || unfinished.has(args['from']))
  const assumable = [...refused].filter(({ isAssumable }) => isAssumable === true)
  return assumable.sort((a, b) => mayAppearLater(a) - mayAppearLater(b) || byCause(a, b))[0]?.step.node
}

export const checkSteps = async (
  monitors: readonly MonitorSteps[],
  { size, isClassic }: LoggedQuorum,
  onProgress?: (takenCount: number) => void,
): Promise<LogVerdict> => {
  const assumed: AssumptionCounts = { messages: 0, states: 0, electionSteps: 0, values: 0 }
  const rankOf = new Map(monitors.map(({ name, rank }) => [name, rank]))
  const election = new LoggedElection(size, isClassic, assumed)
  const paxos = new LoggedPaxos(size, new Set(rankOf.values()), assumed)
  const actions = { election: new Map<string, number>(), paxos: new Map<string, number>() }
  const refused = new Map<string, RefusedStep>()
  const unfinished = new Set(rankOf.values())

  const take = (step: LoggedStep, node: number, mayAssumeUnlogged: boolean): LineResult<null> => {
    if (step.action === 'LogEnd') {
      if (step.args['isLast'] === true) unfinished.delete(node)
      election.endProcess(node)
      paxos.endProcess(node, !unfinished.has(node))
      return { _tag: 'Fits', worlds: [null], fieldCount: 0 }
    }
    if (step.action === 'MonmapChanged') {
      const reason = 'monitors are added or removed, or their ranks change'
      refused.clear()
      refused.set(step.node, { ...refusal(step, reason), step })
      return { _tag: 'OutOfModel', reason }
    }
    const machine = step.machine === 'paxos' ? paxos : election
    const assumes = mayAssumeUnlogged && monitorToUnblock(refused.values(), unfinished) === step.node
    const assumedStepsBefore = assumed.electionSteps
    const stepResult = E.tryCatch(() => machine.take(step, node, assumes), String)
    const problem = E.isLeft(stepResult) ? refusal(step, stepResult.left) : stepResult.right
    if (problem !== undefined) {
      refused.set(step.node, { ...problem, step })
      return { _tag: 'Rejects', reason: problem.reason }
    }
    refused.delete(step.node)
    if (step.action === 'ProcessStart') election.startProcess(node)
    if (assumed.electionSteps > assumedStepsBefore) return { _tag: 'Fits', worlds: [null], fieldCount: 0 }
    actions[step.machine].set(step.action, (actions[step.machine].get(step.action) ?? 0) + 1)
    return { _tag: 'Fits', worlds: [null], fieldCount: step.facts.length }
  }
  const adapter: Adapter<null> = {
    machine: 'paxos',
    initial: null,
    textOf: () => '',
    successors: () => [],
    accept: (_, line, mayAssumeUnlogged) =>
      take(
        expectDefined(line instanceof LoggedStep ? line : undefined, 'a step of a log'),
        expectDefined(rankOf.get(line.node), 'a rank'),
        mayAssumeUnlogged,
      ),
  }
  const { verdict, fieldCount } = await longWalk(
    adapter,
    monitors.map(({ steps }) => steps),
    onProgress,
  )
  return { verdict, actions, factCount: fieldCount, assumed, refused: [...refused.values()].sort(byCause) }
}
