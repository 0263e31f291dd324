/**
 * Converts election steps to trace lines, with the parts of the state, event and effects that spec/MonElection.tla models.
 */
import { byNumber } from '#base/ordered.ts'
import type { TraceStep } from '../trace/record.ts'
import type { ElectionEffect } from './effect.ts'
import type { ElectionEvent } from './event.ts'
import type { Scores } from './scores.ts'
import type { ElectionState } from './state.ts'

type Fields = TraceStep['before']

/** Returns the trace field for `scores`, or no field if all scores are 0, as in the classic strategy. */
const scoresField = (name: string, scores: Scores): Fields =>
  scores.some((score) => score !== 0) ? { [name]: scores } : {}

/** Projects the state onto the fields that a trace records. */
export const projectElection = (state: ElectionState): Fields => ({
  mode: state.mode,
  rank: state.rank,
  size: state.size,
  epoch: state.epoch,
  stored: state.storedEpoch,
  persisted: state.persistedEpoch,
  leaderAcked: state.leaderAcked,
  ackedMe: [...state.ackedMe.keys()].sort(byNumber),
  leader: state.leader,
  quorum: state.quorum,
  ...scoresField('scores', state.scores),
  ...scoresField('leaderScores', state.leaderScores),
})

/** Returns the fields of an event that the specification models. */
export const toTraceArgs = (event: ElectionEvent): Fields => {
  switch (event._tag) {
    case 'Restart':
      return { persistedEpoch: event.persistedEpoch, rank: event.rank, size: event.size }
    case 'Bootstrap':
      return { rank: event.rank, size: event.size }
    case 'ReceivePropose':
      return {
        from: event.from,
        epoch: event.epoch,
        ...scoresField('scores', event.scores),
        ...scoresField('senderScores', event.senderScores),
      }
    case 'ReceiveAck':
      return { from: event.from, epoch: event.epoch }
    case 'ReceiveVictory':
      return {
        from: event.from,
        epoch: event.epoch,
        quorum: [...event.quorum].sort(byNumber),
        ...scoresField('scores', event.scores),
      }
    case 'ElectionTimeout':
      return { hasEverJoined: event.hasEverJoined, ...scoresField('scores', event.scores) }
    case 'StartElection':
      return scoresField('scores', event.scores)
    case 'EpochPersisted':
      return { epoch: event.epoch }
    case 'Shutdown':
    case 'StandaloneVictory':
      return {}
  }
}

/** Returns the trace representation of an effect's write or message. */
export const toTraceOutputs = (effect: ElectionEffect): readonly Fields[] => {
  switch (effect._tag) {
    case 'PersistEpoch':
      return [{ kind: 'write', epoch: effect.epoch }]
    case 'SendPropose':
      return [
        { kind: 'propose', to: effect.to, epoch: effect.epoch, ...scoresField('scores', effect.scores) },
      ]
    case 'SendAck':
      return [{ kind: 'ack', to: effect.to, epoch: effect.epoch }]
    case 'SendVictory':
      return [{ kind: 'victory', to: effect.to, epoch: effect.epoch, quorum: effect.quorum }]
    case 'StartElectionTimer':
    case 'StopElectionTimer':
    case 'JoinElection':
    case 'WinElection':
    case 'LoseElection':
    case 'CallBootstrap':
      return []
  }
}

const MESSAGE_EVENTS = ['ReceivePropose', 'ReceiveAck', 'ReceiveVictory']

/**
 * Returns the trace line of one step, or null when the step changed no traced field, wrote nothing and sent nothing.
 *
 * A received message always has a line, even when it is ignored: otherwise it would seem to be in flight for ever.
 */
export const electionTraceStep = (
  event: ElectionEvent,
  before: ElectionState,
  after: ElectionState,
  effects: readonly ElectionEffect[],
): TraceStep | null => {
  const projections = [projectElection(before), projectElection(after)] as const
  const out = effects.flatMap(toTraceOutputs)
  const isNoOp = out.length === 0 && JSON.stringify(projections[0]) === JSON.stringify(projections[1])
  if (isNoOp && !MESSAGE_EVENTS.includes(event._tag)) return null
  return {
    machine: 'election',
    action: event._tag,
    args: toTraceArgs(event),
    before: projections[0],
    after: projections[1],
    out,
  }
}

/**
 * Returns the trace line of a message that was refused before the election saw it, for example because of its monmap or its
 * strategy; null for an event that is not a message. For the election the message is lost.
 */
export const electionDropStep = (event: ElectionEvent, state: ElectionState): TraceStep | null => {
  if (event._tag !== 'ReceivePropose' && event._tag !== 'ReceiveAck' && event._tag !== 'ReceiveVictory')
    return null
  const projection = projectElection(state)
  return {
    machine: 'election',
    action: 'LoseMessage',
    args: { of: event._tag, ...toTraceArgs(event) },
    before: projection,
    after: projection,
    out: [],
  }
}
