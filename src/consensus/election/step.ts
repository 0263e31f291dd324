/**
 * The one entry point of the election: `(state, event) → [state', effects]`.
 *
 * The best monitor that can reach a majority leads; the events carry the scores that decide which one is best (scores.ts).
 * machine.ts defines the modes as a statechart, and handler.ts the updates of the context. Nothing here uses a clock, a store or a
 * socket.
 */
import type { ElectionEffect } from './effect.ts'
import type { ElectionEvent } from './event.ts'
import { DOWN_ELECTION, nextElection } from './machine.ts'
import type { ElectionState } from './state.ts'

/** A process that is not running: the state before `Restart`. */
export const downElection = DOWN_ELECTION

/**
 * Handles one event.
 *
 * Result: (state, event) → [state', effects]; deterministic; an event that the mode does not expect changes nothing.
 * Errors: none for messages, whatever their contents. A local event that contradicts the state fails an assertion.
 * Source: ceph src/mon/ElectionLogic.cc, Elector.cc; spec/MonElection.tla.
 */
export const electionStep = (
  state: ElectionState,
  event: ElectionEvent,
): readonly [ElectionState, readonly ElectionEffect[]] => nextElection(state, event)
