/**
 * Replays the election steps in the logs of Ceph's monitors with the production handlers.
 *
 * Where Monclave differs from Ceph on purpose (docs/reference/divergence.md), this model follows Ceph: it writes an epoch synchronously, does not
 * store epoch 1, does not repeat proposals, and keeps the timer of an election that a bootstrap has ended.
 *
 * Source: ceph src/mon/ElectionLogic.cc; Monitor.cc bootstrap, start_election.
 */
import { epoch, rank } from '#base/brand.ts'
import { messageEvent, type ElectionMessage } from '#conformance/graph/election/world.ts'
import { itemAt } from '#conformance/graph/paxos/traced.ts'
import type { ElectionEvent } from '#consensus/election/event.ts'
import { equalScores } from '#consensus/election/scores.ts'
import type { ElectionState } from '#consensus/election/state.ts'
import { downElection, electionStep } from '#consensus/election/step.ts'
import { toTraceOutputs, projectElection } from '#consensus/election/trace.ts'
import type { LoggedStep } from '../step.ts'
import {
  findContradiction,
  LogGaps,
  refusal,
  waitingRefusal,
  type AssumptionCounts,
  type ModelStep,
  type Refusal,
} from './finding.ts'

interface MonitorModel {
  /** Undefined until the log shows the monitor's state. */
  state: ElectionState | undefined
  /** The state before a bootstrap, as long as the timer of the interrupted election may still fire. */
  interrupted: ElectionState | undefined
  /** The messages in flight to this monitor, by the sender's rank. */
  readonly inbox: ElectionMessage[][]
  readonly gaps: LogGaps
}

/** The maximum number of queued messages from one monitor to another; the receiver may never come back. */
const INBOX_MAX = 100_000

const kindOf = (kind: unknown): ElectionMessage['kind'] =>
  kind === 'ack' || kind === 'victory' ? kind : 'propose'
const ranksOf = (value: unknown): readonly number[] => (Array.isArray(value) ? value.map(Number) : [])

const withEpochPersisted = (state: ElectionState): ElectionState => {
  const stored = state.storedEpoch === 1 ? epoch(0) : state.storedEpoch
  return { ...state, storedEpoch: stored, persistedEpoch: stored }
}

export class LoggedElection {
  private readonly nodes: readonly MonitorModel[]
  private readonly isClassic: boolean
  private readonly assumed: AssumptionCounts

  constructor(size: number, isClassic: boolean, assumed: AssumptionCounts) {
    this.nodes = Array.from({ length: size }, () => ({
      state: undefined,
      interrupted: undefined,
      inbox: Array.from({ length: size }, () => []),
      gaps: new LogGaps(),
    }))
    this.isClassic = isClassic
    this.assumed = assumed
  }

  /** Records that the log of the monitor's current process has ended. */
  endProcess(node: number): void {
    itemAt(this.nodes, node).gaps.open()
  }

  startProcess(node: number): void {
    const monitor = itemAt(this.nodes, node)
    monitor.state = { ...downElection, storedEpoch: monitor.state?.storedEpoch ?? epoch(0) }
    monitor.interrupted = undefined
  }

  /** Applies a step, or returns why it is refused and changes nothing. Throws when the step violates an assertion of the handlers. */
  take(step: LoggedStep, node: number, mayAssumeUnlogged: boolean): Refusal | undefined {
    const monitor = itemAt(this.nodes, node)
    if (!this.isClassic || monitor.state === undefined) return void this.adoptState(step, node)
    if (monitor.state.mode === 'down' && step.action === 'Bootstrap') return undefined
    const before = this.before(step, node, monitor.state)
    if (before === undefined)
      return refusal(step, `its store had epoch ${monitor.state.storedEpoch} before the restart`)
    const inbox = monitor.inbox[Number(step.args['from'])]
    const index = inbox?.findIndex(
      (message) => message.kind === step.args['kind'] && message.epoch === step.args['epoch'],
    )
    if (index === -1 && !(mayAssumeUnlogged && this.mayBeUnlogged(step)))
      return waitingRefusal(
        step,
        `rank ${String(step.args['from'])} has not sent this message`,
        this.mayBeUnlogged(step),
      )
    const event = this.eventOf(step, before, inbox?.[index ?? -1])
    if (event === undefined) return refusal(step, `the model has no such step in mode ${before.mode}`)
    const [after, effects] = electionStep(before, event)
    const mayResendProposal = event._tag === 'ReceivePropose' && after === before
    const out = mayResendProposal
      ? []
      : effects.flatMap(toTraceOutputs).filter(({ kind }) => kind !== 'write')
    const lastSeen = [before.storedEpoch, step.args['epoch']]
    const modelFields = { before: projectElection(before), after: projectElection(after) }
    const problem = findContradiction(step, { args: step.args, ...modelFields, during: { lastSeen }, out })
    if (problem !== undefined) return problem
    if (after.mode !== before.mode && step.after['mode'] === undefined && step.action !== 'Bootstrap')
      return refusal(step, `the model becomes ${after.mode}, but the log shows no change of mode`)
    if (index === -1) this.assumed.messages++
    else inbox?.splice(0, (index ?? 0) + 1)
    if (step.action !== 'Bootstrap') monitor.interrupted = undefined
    else if (before.mode === 'candidate' || before.mode === 'deferring') monitor.interrupted = before
    this.applyStep(node, withEpochPersisted(after), out)
    return undefined
  }

  private mayBeUnlogged({ args }: LoggedStep): boolean {
    return itemAt(this.nodes, Number(args['from'])).gaps.has(Number(args['epoch']))
  }

  /** The state in which the step begins; undefined if a restarted monitor logs a lower, non-zero epoch than it had stored before. */
  private before(step: LoggedStep, node: number, state: ElectionState): ElectionState | undefined {
    const rankAndSize = { rank: rank(node), size: this.nodes.length }
    if (state.mode === 'down') {
      const persistedEpoch = epoch(Number(step.lastValueOf('during.lastSeen') ?? state.storedEpoch))
      if (persistedEpoch !== 0 && persistedEpoch < state.storedEpoch) return undefined
      const [started] = electionStep(downElection, {
        _tag: 'Restart',
        persistedEpoch,
        ...rankAndSize,
        self: state.self,
      })
      // Keep the stored epoch as Ceph read it at this step; the handlers round it up when they start an election.
      return { ...started, storedEpoch: persistedEpoch }
    }
    if (step.action === 'ElectionTimeout') return itemAt(this.nodes, node).interrupted ?? state
    return step.action === 'StartElection'
      ? electionStep(state, { _tag: 'Bootstrap', ...rankAndSize })[0]
      : state
  }

  private eventOf(step: LoggedStep, state: ElectionState, sent?: ElectionMessage): ElectionEvent | undefined {
    const { action, args, after } = step
    const scores = equalScores(state.size)
    if (action === 'Bootstrap') return { _tag: action, rank: state.rank, size: state.size }
    if (action === 'StartElection') return { _tag: action, scores }
    if (action === 'StandaloneVictory') return { _tag: action }
    if (action === 'ElectionTimeout')
      return state.mode === 'candidate' || state.mode === 'deferring'
        ? { _tag: action, hasEverJoined: after['mode'] !== 'probing', scores }
        : undefined
    if (args['epoch'] === undefined) return undefined
    const logged = {
      kind: kindOf(args['kind']),
      epoch: Number(args['epoch']),
      quorum: ranksOf(after['quorum']),
      scores,
    }
    return messageEvent(Number(args['from']), sent ?? logged, scores)
  }

  /** Counts a step as unchecked. With the classic strategy, initializes the monitor's state from the step if it shows mode and epoch. */
  private adoptState(step: LoggedStep, node: number): void {
    this.assumed.electionSteps++
    const { mode, epoch: loggedEpoch, leader, leaderAcked, quorum } = step.after
    if (!this.isClassic || loggedEpoch === undefined) return
    if (mode !== 'candidate' && mode !== 'deferring' && mode !== 'peon' && mode !== 'leader') return
    const state: ElectionState = {
      ...downElection,
      mode,
      rank: rank(node),
      size: this.nodes.length,
      epoch: epoch(Number(loggedEpoch)),
      storedEpoch: epoch(Number(loggedEpoch)),
      leaderAcked: leaderAcked === undefined ? null : rank(Number(leaderAcked)),
      ackedMe: new Map(mode === 'candidate' ? [[rank(node), downElection.self]] : []),
      leader: leader === undefined ? null : rank(Number(leader)),
      quorum: ranksOf(quorum).map(rank),
    }
    this.applyStep(node, withEpochPersisted(state), step.out)
  }

  private applyStep(node: number, state: ElectionState, out: ModelStep['out']): void {
    const monitor = itemAt(this.nodes, node)
    monitor.state = state
    monitor.gaps.recordEpoch(state.epoch)
    for (const { to, kind } of out) {
      const inbox = this.nodes[Number(to)]?.inbox[node]
      const message = { kind: kindOf(kind), epoch: state.epoch, quorum: state.quorum, scores: [] }
      if ((inbox?.push(message) ?? 0) > INBOX_MAX) inbox?.shift()
    }
  }
}
