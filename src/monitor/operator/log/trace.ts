/**
 * Records a trace if `monclave_trace` or `monclave_tracing` is set: one line per step of the election and of Paxos. Each line is emitted
 * before the step's effects, so that it is written before the step's messages are sent.
 */
import type { ElectionEffect } from '#consensus/election/effect.ts'
import type { ElectionEvent } from '#consensus/election/event.ts'
import type { ElectionState } from '#consensus/election/state.ts'
import { electionDropStep, electionTraceStep } from '#consensus/election/trace.ts'
import type { PaxosEffect } from '#consensus/paxos/effect.ts'
import type { PaxosEvent } from '#consensus/paxos/event.ts'
import type { PaxosState } from '#consensus/paxos/state.ts'
import { paxosTraceStep, storeStep, type StoreAction } from '#consensus/paxos/trace.ts'
import type { TraceStep } from '#consensus/trace/record.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { abstentionOf } from '#monitor/quorum/admission/marker.ts'

const isTraced = ({ config }: MonitorState): boolean =>
  config.trace || config.options.bool('monclave_tracing')

/** Records a step of the election. */
export const traceElection = (
  turn: Turn,
  event: ElectionEvent,
  before: ElectionState,
  after: ElectionState,
  effects: readonly ElectionEffect[],
): void => {
  // The first step of a process precedes the reading of the configuration database, which may switch tracing on.
  if (!isTraced(turn.state) && event._tag !== 'Restart') return
  const line = electionTraceStep(event, before, after, effects)
  if (line !== null) emitTraceLine(turn, line)
}

/** Records that an election message was refused before the election saw it. */
export const traceRefusal = (turn: Turn, event: ElectionEvent): void => {
  if (!isTraced(turn.state)) return
  const line = electionDropStep(event, turn.state.election)
  if (line !== null) emitTraceLine(turn, line)
}

/** Records that Paxos's store was emptied, except for the promises, or replaced by a store sync. */
export const traceStore = (turn: Turn, action: StoreAction, before: PaxosState): void => {
  if (!isTraced(turn.state)) return
  const line = storeStep(action, before, turn.state.paxos)
  if (line !== null) emitTraceLine(turn, line)
}

/** Records a step of Paxos. */
export const tracePaxos = (
  turn: Turn,
  event: PaxosEvent,
  before: PaxosState,
  after: PaxosState,
  effects: readonly PaxosEffect[],
): void => {
  if (!isTraced(turn.state)) return
  const line = paxosTraceStep(event, before, after, effects)
  if (line !== null) emitTraceLine(turn, line)
}

/** Reads only keys that the step reads without a trace too: a replay can create a trace, and has only the keys that were recorded. */
const membershipFields = (
  state: MonitorState,
  { machine, action, args, out }: TraceStep,
): Pick<TraceStep, 'monmap' | 'store'> => {
  const beginsTerm = action === 'LeaderInit' || action === 'PeonInit'
  if (machine === 'paxos' && !beginsTerm && action !== 'StoreReplaced') return {}
  const monmap = { epoch: state.monmap.epoch, ranks: state.monmap.ranks }
  const isVote = out.some(({ kind }) => kind === 'propose' || kind === 'ack')
  if (!(beginsTerm || isVote || action === 'Restart')) return { monmap }
  const { lastCommitted, acceptedPn } = state.paxos.stored
  const store = {
    abstention: abstentionOf(state)?.reason ?? '',
    ...(isVote && { monmapEpoch: Number(state.store.u64('monmap', 'last_committed')) }),
    ...(action === 'Restart' && {
      isEmpty: args['persistedEpoch'] === 0 && lastCommitted + acceptedPn === 0n,
    }),
  }
  return { monmap, store }
}

// Emits a trace line. If the step has a sender, adds the identity of the message that this turn handles.
const emitTraceLine = (turn: Turn, line: TraceStep): void => {
  const { received, state } = turn
  const messageFields =
    received === undefined || !('from' in line.args)
      ? {}
      : {
          received: {
            connection: received.connection,
            session: state.monConnections.get(received.connection)?.resets ?? 0,
            seq: received.seq.toString(),
          },
        }
  turn.emit({ _tag: 'Trace', line: { ...line, ...messageFields, ...membershipFields(state, line) } })
}
