/**
 * Lists the Paxos steps that a monitor can take next, to explain why the trace checker has refused a line.
 */
import * as E from 'fp-ts/lib/Either.js'
import { rank, version } from '#base/brand.ts'
import { messageEvent, timerEvent, type PaxosEvent } from '#consensus/paxos/event.ts'
import { expectsEvent } from '#consensus/paxos/machine.ts'
import { PAXOS_OPTIONS, paxosLog } from '#consensus/paxos/state.ts'
import { stepPaxos } from '#consensus/paxos/step.ts'
import { armedTimers } from '#consensus/paxos/timer.ts'
import { toTraceArgs, toTraceOutputs, projectPaxos } from '#consensus/paxos/trace.ts'
import type { Successor } from '#toolkit/report/page-data.ts'
import { NOW_MS } from './event.ts'
import { itemAt, nextValueNumber, type TracedPaxos } from './traced.ts'
import { proposedValue } from './value.ts'

/** Returns the events that deliver the oldest message from each peer in the monitor's term. */
const deliveryEvents = (world: TracedPaxos, node: number): readonly PaxosEvent[] => {
  const { state, indexes } = itemAt(world.nodes, node)
  return indexes.flatMap((sender, from) => {
    const sent = world.net[sender]?.[node]?.find(({ message }) => message.epoch === state.term.epoch)
    return sent === undefined ? [] : [messageEvent(rank(from), sent.message, Buffer.alloc(0), NOW_MS)]
  })
}

/** The monitor's possible local events: a write completes, a timer fires, it proposes, or it leaves the quorum. */
const localEvents = (world: TracedPaxos, node: number): readonly PaxosEvent[] => {
  const { state } = itemAt(world.nodes, node)
  const { mode, stored, term } = state
  const next = { epoch: term.epoch, version: version(stored.lastCommitted + 1n), now: NOW_MS }
  const events: readonly PaxosEvent[] = [
    { _tag: 'BeginWritten', ...next },
    { _tag: 'CommitWritten', ...next },
    { _tag: 'RefreshDone', ...next, version: stored.lastCommitted },
    { _tag: 'Propose', value: proposedValue(nextValueNumber(world), undefined), now: NOW_MS },
    ...armedTimers(state).map((timer) => timerEvent(timer, NOW_MS)),
  ]
  return [
    ...events.filter(({ _tag }) => expectsEvent(mode, _tag)),
    ...(mode === 'electing' ? [] : [{ _tag: 'Restart', now: NOW_MS } as const]),
  ]
}

/** Replaces the names of placeholder values by the names of the real values in the trace. */
const withTraceNames = <Fields>(fields: Fields, { names }: TracedPaxos): Fields =>
  // The cast is safe: only string values change.
  JSON.parse(
    JSON.stringify(fields, (_, value: unknown) =>
      typeof value === 'string' ? (names.traceOf.get(value) ?? value) : value,
    ),
  ) as Fields

/**
 * Returns every event that the monitor's mode expects, with its result. The start of a term is omitted: it depends on the
 * election.
 */
export const paxosNext = (world: TracedPaxos, node: number): readonly Successor[] => {
  const { state, view } = itemAt(world.nodes, node)
  const context = { log: paxosLog(view), options: PAXOS_OPTIONS }
  return [...deliveryEvents(world, node), ...localEvents(world, node)].flatMap((event) => {
    // An event that violates an assertion cannot happen here.
    const stepResult = E.tryCatch(() => stepPaxos(state, event, context), String)
    if (E.isLeft(stepResult)) return []
    const [next, effects] = stepResult.right
    const fields = {
      args: toTraceArgs(event),
      after: projectPaxos(next),
      out: effects.flatMap(toTraceOutputs),
    }
    return [{ action: event._tag, ...withTraceNames(fields, world) }]
  })
}
