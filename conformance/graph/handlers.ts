/** Runs a monitor's production handlers and their tasks outside `step`, for models that supply the failure detector and the election. */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { decodeMessage, encodeMessage, type Message } from '#ceph/message/message.ts'
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { Stamp } from '#monitor/core/event.ts'
import type { MonitorState, Owner } from '#monitor/core/state.ts'
import type { Task } from '#monitor/core/task.ts'
import { Turn } from '#monitor/core/turn.ts'
import { handleEvent, runTask } from '#monitor/step.ts'
import { stampAt } from '#tools/harness/simulated/stamp.ts'

/** No handler formats a log line. */
export const STAMP: Stamp = { ...stampAt(Date.UTC(2027, 0)), logLevelMax: -1 }

const SUPPLIED_TASKS: ReadonlySet<Task['_tag']> = new Set([
  'Election',
  'ReviewLinks',
  'PostponeJoin',
  'HeartbeatRound',
] as const)

/** A message, and the tid in its header. */
export interface Sent {
  readonly message: Message
  readonly tid: bigint
}

export interface Outcome {
  readonly state: MonitorState
  readonly effects: readonly MonitorEffect[]
  readonly sent: readonly Sent[]
}

export type Act = (turn: Turn<Owner>) => void

export const runHandler = (state: MonitorState, act: Act, stamp = STAMP): Outcome => {
  const turn = new Turn<Owner>(state, stamp)
  act(turn)
  for (let task = turn.nextTask(); task !== undefined; task = turn.nextTask())
    if (!SUPPLIED_TASKS.has(task._tag)) runTask(turn, task)
  const sent = turn.effects.filter((effect) => effect._tag === 'Send' || effect._tag === 'SendToMon')
  return { state: turn.state, effects: turn.effects, sent }
}

export const happens =
  (event: UnstampedEvent): Act =>
  (turn) =>
    handleEvent(turn, { ...event, ...STAMP })

/** The arrival of a message, which is encoded and decoded on its way. */
export const arrival = (connection: number, { message, tid }: Sent): UnstampedEvent => {
  const raw = encodeMessage(message, { tid })
  const decoded = decodeMessage(raw)
  invariant(E.isRight(decoded), `${message._tag} cannot be decoded`)
  return { _tag: 'MessageReceived', connection, raw, message: decoded.right }
}
