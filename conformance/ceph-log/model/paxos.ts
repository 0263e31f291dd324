/**
 * Replays the Paxos steps in the logs of Ceph's monitors with the production handlers.
 *
 * Where Monclave differs from Ceph on purpose (docs/reference/divergence.md), this model follows Ceph: a leader writes a value before it sends
 * it, and does not store its own promise; a leader without peons drops an accepted value; a full store sync copies the
 * provider's promises.
 *
 * Source: ceph src/mon/Paxos.cc begin, collect, leader_init; Monitor.cc sync_start.
 */
import { epoch, proposalNumber, rank, version, type Version } from '#base/brand.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { NOW_MS, localEvent } from '#conformance/graph/paxos/event.ts'
import { itemAt } from '#conformance/graph/paxos/traced.ts'
import type { PaxosEffect, PaxosStep } from '#consensus/paxos/effect.ts'
import { messageEvent, type PaxosEvent } from '#consensus/paxos/event.ts'
import { checkPaxosState } from '#consensus/paxos/invariant.ts'
import { paxosMessage, type PaxosMessage } from '#consensus/paxos/message.ts'
import { PAXOS_OPTIONS, type PaxosState } from '#consensus/paxos/state.ts'
import { stepPaxos } from '#consensus/paxos/step.ts'
import { toTraceOutputs } from '#consensus/paxos/trace.ts'
import { positionText, type LinePosition } from '../entry.ts'
import type { LoggedStep } from '../step.ts'
import {
  findContradiction,
  LogGaps,
  refusal,
  waitingRefusal,
  type AssumptionCounts,
  type Refusal,
} from './finding.ts'
import {
  FIRST_EPOCH,
  inferInitialState,
  withLoggedParts,
  stateAfterLoad,
  parseBigintOrZero,
  loggedFieldsOf,
  type UnknownParts,
} from './paxos-state.ts'
import { LoggedValues } from './values.ts'

interface SentMessage {
  readonly message: PaxosMessage
  readonly place: LinePosition
  readonly leaseEnd: unknown
}

interface MonitorModel {
  /** Undefined until the log shows the monitor's state. */
  state: PaxosState | undefined
  unknown: UnknownParts
  /** The proposal number that the monitor has promised in its store. */
  promised: bigint
  /** The reason why the handlers have requested a bootstrap, until the bootstrap has happened. */
  bootstrapReason: string | undefined
  /** The messages in flight to this monitor, by the sender's rank. */
  readonly inbox: SentMessage[][]
  /** Whether the monitor's log has more steps. */
  hasMoreSteps: boolean
  readonly gaps: LogGaps
}

/** The message that a step receives, and how many messages it removes from the inbox; 0 if the message is assumed. */
interface Arrival {
  readonly sent: SentMessage
  readonly count: number
}

/** The maximum number of versions in one assumed message. A monitor that lacks more than a few versions does a store sync instead. */
const SHARED_VERSIONS_MAX = 100_000n

const distance = (a: bigint, b: bigint): bigint => (a > b ? a - b : b - a)

/**
 * Checks the invariants, except those of the accepted value: after a restart, a Ceph monitor's promise may be lower than the proposal
 * number of a value that it has proposed.
 */
const checkAsCeph = (state: PaxosState): void =>
  checkPaxosState({ ...state, stored: { ...state.stored, accepted: undefined } })

const fieldsOf = (message: PaxosMessage): Readonly<Record<string, unknown>> =>
  toTraceOutputs({ _tag: 'Send', to: rank(0), message })[0] ?? {}

export class LoggedPaxos {
  private readonly nodes: readonly MonitorModel[]
  private readonly values = new LoggedValues()
  private readonly assumed: AssumptionCounts

  /** `logged`: the ranks of the monitors whose logs are available. */
  constructor(size: number, logged: ReadonlySet<number>, assumed: AssumptionCounts) {
    this.nodes = Array.from({ length: size }, (_, node) => ({
      state: undefined,
      unknown: new Set(['lastPn', 'acceptedPn', 'accepted'] as const),
      promised: 0n,
      bootstrapReason: undefined,
      inbox: Array.from({ length: size }, () => []),
      hasMoreSteps: logged.has(node),
      gaps: new LogGaps(),
    }))
    this.assumed = assumed
  }

  /** Records that the log of the monitor's current process has ended. `isLast`: the log has no later process. */
  endProcess(node: number, isLast: boolean): void {
    const monitor = itemAt(this.nodes, node)
    monitor.gaps.open()
    monitor.hasMoreSteps = !isLast
  }

  /** Applies a step, or returns why it is refused and changes nothing. Throws when the step violates an assertion of the handlers. */
  take(step: LoggedStep, node: number, mayAssumeUnlogged: boolean): Refusal | undefined {
    if (step.action === 'ProcessStart' || step.action === 'StoreReplaced')
      return this.load(step, node, mayAssumeUnlogged)
    const monitor = itemAt(this.nodes, node)
    if (monitor.bootstrapReason !== undefined && step.action !== 'Restart')
      return refusal(step, `the model has left the quorum: ${monitor.bootstrapReason}`)
    const arrival = step.action.startsWith('Handle')
      ? this.arrival(step, monitor, mayAssumeUnlogged)
      : undefined
    if (arrival !== undefined && 'reason' in arrival) return arrival
    const knownState =
      monitor.state ??
      inferInitialState(step, node, this.nodes.length, arrival?.sent.message.epoch ?? FIRST_EPOCH)
    const [before, unknown] = withLoggedParts(knownState, monitor.unknown, step, () =>
      this.values.createForeign(),
    )
    const event = this.eventOf(step, node, before, arrival)
    if (event === undefined) return refusal(step, `the model has no such step in mode ${before.mode}`)
    const message = arrival?.sent.message
    const commits = (after: PaxosState): readonly (readonly [Version, Buffer])[] =>
      committedBy(before, after, message)
    let [after, effects] = this.run(before, event)
    const commitsForeignValue = commits(after).some(([, value]) => this.values.isForeign(value))
    if (commitsForeignValue) [after, effects] = this.runTrimmed(step, before, event)
    const problem =
      this.compare(step, before, [after, effects], arrival) ??
      this.compareValues(step, after, effects, commits(after))
    if (problem !== undefined) return problem

    if (monitor.state === undefined) this.assumed.states++
    if (step.action === 'Propose') this.assumed.values++
    if (arrival?.count === 0) this.assumed.messages++
    monitor.inbox[Number(step.args['from'])]?.splice(0, arrival?.count ?? 0)
    for (const [v, value] of commits(after)) this.values.commit(v, value)
    const isAcceptedReplaced = after.stored.accepted !== before.stored.accepted || commits(after).length > 0
    monitor.unknown = new Set([...unknown].filter((part) => part !== 'accepted' || !isAcceptedReplaced))
    if (commitsForeignValue) monitor.unknown = new Set(monitor.unknown).add('firstCommitted')
    this.applyStep(step, node, before, [after, effects])
    return undefined
  }

  /**
   * Applies a step that loads a store. Unless the store is new or emptied, it must not have lost anything, and a synced store may contain
   * only versions that some monitor has committed.
   */
  private load(step: LoggedStep, node: number, mayAssumeUnlogged: boolean): Refusal | undefined {
    const monitor = itemAt(this.nodes, node)
    const state = stateAfterLoad(step)
    const { lastCommitted, acceptedPn, lastPn } = state.stored
    const old = lastCommitted === 0n && acceptedPn === 0n ? undefined : monitor.state?.stored
    const fields = loggedFieldsOf(state)
    const during = { firstCommitted: [fields['firstCommitted']], lastCommitted: [fields['lastCommitted']] }
    const problem = findContradiction(step, { args: {}, before: {}, after: fields, during, out: [] })
    if (problem !== undefined) return problem
    if (old !== undefined && lastCommitted < old.lastCommitted)
      return refusal(step, `its store has lost versions: it had committed ${old.lastCommitted}`)
    if (
      old !== undefined &&
      (acceptedPn < monitor.promised || (lastPn < old.lastPn && !monitor.unknown.has('lastPn')))
    )
      return refusal(
        step,
        `its store has lost proposal numbers: it had promised ${monitor.promised} and generated ${old.lastPn}`,
      )
    const mayBeUnlogged = this.nodes.some(({ gaps }, other) => other !== node && gaps.isOpen)
    if (
      step.action === 'StoreReplaced' &&
      lastCommitted > this.values.highest &&
      !(mayAssumeUnlogged && mayBeUnlogged)
    )
      return waitingRefusal(step, `no monitor has committed version ${lastCommitted}`, mayBeUnlogged)
    const accepted = old?.lastCommitted === lastCommitted ? old.accepted : undefined
    monitor.state = { ...state, stored: { ...state.stored, accepted } }
    monitor.unknown = new Set(['accepted'])
    monitor.promised = acceptedPn
    monitor.bootstrapReason = undefined
    this.values.raiseHighest(lastCommitted)
    this.assumed.states++
    return undefined
  }

  /**
   * Finds the received message: the oldest in the monitor's current epoch or, for a log's first step, the lease with which the log begins.
   */
  private arrival(
    step: LoggedStep,
    { state, inbox }: MonitorModel,
    mayAssumeUnlogged: boolean,
  ): Arrival | Refusal {
    const { from, leaseEnd, kind } = step.args
    const [queue, sender] = [inbox[Number(from)], this.nodes[Number(from)]]
    if (queue === undefined || sender === undefined || kind === undefined)
      return refusal(step, 'no line before it shows that such a message has come from another monitor')
    const index = queue.findIndex((sent) =>
      state === undefined ? sent.leaseEnd === leaseEnd : sent.message.epoch === state.term.epoch,
    )
    const sent = queue[index]
    if (sent !== undefined) return { sent, count: index + 1 }
    const termEpoch = state?.term.epoch ?? FIRST_EPOCH
    // A lease that precedes the first logged lease may be acknowledged late.
    const isLateLeaseAck = termEpoch === FIRST_EPOCH && kind === 'LEASE_ACK'
    const mayBeUnlogged =
      state === undefined ? sender.gaps.isOpen : isLateLeaseAck || sender.gaps.has(termEpoch)
    const last = state?.stored.lastCommitted ?? parseBigintOrZero(step.before['lastCommitted'])
    const message =
      mayAssumeUnlogged && mayBeUnlogged ? this.assumedMessage(step, termEpoch, last) : undefined
    return message === undefined
      ? waitingRefusal(
          step,
          `rank ${String(from)} has not sent this message`,
          mayBeUnlogged && !mayAssumeUnlogged,
        )
      : { sent: { message, place: step.entry.place, leaseEnd }, count: 0 }
  }

  /** Reconstructs a message from the log of its receiver; `last` is the receiver's last committed version. */
  private assumedMessage({ args }: LoggedStep, termEpoch: number, last: bigint): PaxosMessage | undefined {
    const op = Object.entries(PAXOS_OP).find(([name]) => name === args['kind'])?.[1]
    const lastCommitted = version(parseBigintOrZero(args['lastCommitted']))
    const uncommittedPn = proposalNumber(parseBigintOrZero(args['uncommittedPn']))
    if (op === undefined || distance(last, lastCommitted) > SHARED_VERSIONS_MAX) return undefined
    const values = new Map<Version, Buffer>()
    if (op === PAXOS_OP.COMMIT || op === PAXOS_OP.LAST)
      for (let v = last + 1n; v <= lastCommitted; v++) values.set(version(v), this.values.read(version(v)))
    if (op === PAXOS_OP.BEGIN || uncommittedPn > 0n)
      values.set(version(lastCommitted + 1n), this.values.createForeign())
    return paxosMessage(epoch(termEpoch), op, NOW_MS, {
      firstCommitted: version(parseBigintOrZero(args['firstCommitted'])),
      lastCommitted,
      pn: proposalNumber(parseBigintOrZero(args['pn'])),
      uncommittedPn,
      leaseTimestamp: utimeOfMs(NOW_MS + PAXOS_OPTIONS.leaseMs),
      values,
    })
  }

  private eventOf(
    step: LoggedStep,
    node: number,
    state: PaxosState,
    arrival?: Arrival,
  ): PaxosEvent | undefined {
    const { action, args } = step
    if (arrival !== undefined)
      return messageEvent(rank(Number(args['from'])), arrival.sent.message, Buffer.alloc(0), NOW_MS)
    if (action === 'Propose') {
      // A leader's first proposal in a log may contain a trim that was decided before the log began.
      const isFirst = itemAt(this.nodes, node).unknown.has('acceptedPn')
      return {
        _tag: action,
        value: isFirst ? this.values.createForeign() : this.values.createProposed(args['trim']),
        now: NOW_MS,
      }
    }
    const { lastCommitted } = state.stored
    const written = {
      epoch: state.term.epoch,
      version: action === 'RefreshDone' ? lastCommitted : lastCommitted + 1n,
    }
    return localEvent(action, { ...written, ...args }, state, node, this.nodes.length)
  }

  /**
   * Runs a step that commits a foreign value (see values.ts). Its messages depend on what the value has trimmed, which the step's last log
   * line shows.
   */
  private runTrimmed(step: LoggedStep, state: PaxosState, event: PaxosEvent): PaxosStep {
    const first = step.lastValueOf('during.firstCommitted')
    if (event._tag !== 'HandleLast')
      return this.run(
        { ...state, stored: { ...state.stored, firstCommitted: version(parseBigintOrZero(first)) } },
        event,
      )
    const values = new Map(event.message.values).set(
      event.message.lastCommitted,
      this.values.createForeign(first),
    )
    return this.run(state, { ...event, message: { ...event.message, values } })
  }

  /** Runs the handler, and at once completes the leader's write of a proposed value, if the handler has started one. */
  private run(state: PaxosState, event: PaxosEvent): PaxosStep {
    const { firstCommitted } = state.stored
    const read = (v: Version): Buffer | undefined => (v < firstCommitted ? undefined : this.values.read(v))
    const context = { log: { read }, options: PAXOS_OPTIONS }
    const isAlone = event._tag === 'LeaderInit' && event.term.quorum.length === 1
    const startState = isAlone ? { ...state, stored: { ...state.stored, accepted: undefined } } : state
    const [next, effects] = stepPaxos(startState, event, context, checkAsCeph)
    const then = effects.flatMap((effect) => (effect._tag === 'Store' ? (effect.then ?? []) : []))[0]
    return [
      then?._tag === 'BeginWritten' ? stepPaxos(next, { ...then, now: NOW_MS }, context)[0] : next,
      effects,
    ]
  }

  private compare(
    step: LoggedStep,
    before: PaxosState,
    [after, effects]: PaxosStep,
    arrival?: Arrival,
  ): Refusal | undefined {
    const [oldFields, newFields] = [loggedFieldsOf(before), loggedFieldsOf(after)]
    const isLocalCompletion = step.action === 'CommitWritten' || step.action === 'RefreshDone'
    if (isLocalCompletion && after === before)
      return refusal(step, `the model has no such step in mode ${before.mode}`)
    const problem = findContradiction(step, {
      args:
        arrival === undefined ? step.args : { ...fieldsOf(arrival.sent.message), from: step.args['from'] },
      before: oldFields,
      after: newFields,
      during: {
        firstCommitted: [oldFields['firstCommitted'], newFields['firstCommitted']],
        lastCommitted: [oldFields['lastCommitted'], newFields['lastCommitted']],
      },
      out: effects.flatMap((effect) => (effect._tag === 'Send' ? toTraceOutputs(effect) : [])),
    })
    return problem === undefined || arrival === undefined || arrival.count === 0
      ? problem
      : {
          ...problem,
          reason: `${problem.reason}; the message was sent at ${positionText(arrival.sent.place)}`,
        }
  }

  /** Checks that each value has the same length in all log lines, and that no version is committed with two different values. */
  private compareValues(
    step: LoggedStep,
    { stored }: PaxosState,
    effects: readonly PaxosEffect[],
    commits: readonly (readonly [Version, Buffer])[],
  ): Refusal | undefined {
    const [conflictingVersion] = commits.find(([v, value]) => this.values.conflicts(v, value)) ?? []
    if (conflictingVersion !== undefined)
      return refusal(step, `another monitor has committed another value as version ${conflictingVersion}`)
    for (const { path, value: size, place } of step.facts) {
      if (!path.startsWith('size.')) continue
      const valueVersion = version(BigInt(path.slice('size.'.length)))
      const sent = effects.flatMap((effect) =>
        effect._tag === 'Send' ? (effect.message.values.get(valueVersion) ?? []) : [],
      )
      const value =
        sent[0] ?? (valueVersion === stored.lastCommitted + 1n ? stored.accepted?.value : undefined)
      // Version 1 is exempt: its value grows each time that it is proposed.
      const modelSize = value && (valueVersion === 1n ? size : this.values.sizeOf(value, Number(size)))
      const modelSizeText =
        typeof modelSize === 'number' ? `has a value of ${modelSize} bytes` : 'sends no value'
      if (modelSize !== size)
        return {
          place,
          reason: `version ${valueVersion} has ${String(size)} bytes, the model ${modelSizeText}`,
          isWaiting: false,
        }
    }
    return undefined
  }

  private applyStep(step: LoggedStep, node: number, before: PaxosState, [after, effects]: PaxosStep): void {
    const monitor = itemAt(this.nodes, node)
    monitor.state = after
    monitor.bootstrapReason = undefined
    if (step.action === 'HandleCollect' && after.stored.acceptedPn !== before.stored.acceptedPn)
      monitor.promised = after.stored.acceptedPn
    if (after.mode !== 'electing') monitor.gaps.recordEpoch(after.term.epoch)
    this.values.raiseHighest(after.stored.lastCommitted)
    for (const effect of effects)
      if (effect._tag === 'CallBootstrap') monitor.bootstrapReason = effect.reason
      else if (effect._tag === 'Send' && itemAt(this.nodes, effect.to).hasMoreSteps)
        itemAt(itemAt(this.nodes, effect.to).inbox, node).push({
          message: effect.message,
          place: step.entry.place,
          leaseEnd: step.args['leaseEnd'],
        })
  }
}

/** The versions that a step has committed, with their values, which come from the received message or from the leader's own proposal. */
const committedBy = (
  before: PaxosState,
  after: PaxosState,
  message: PaxosMessage | undefined,
): readonly (readonly [Version, Buffer])[] => {
  const [oldLast, newLast] = [before.stored.lastCommitted, after.stored.lastCommitted]
  if (oldLast === newLast) return []
  if (before.proposing !== undefined) return [[newLast, before.proposing.value]]
  return [...(message?.values ?? [])].filter(([v]) => oldLast < v && v <= newLast)
}
