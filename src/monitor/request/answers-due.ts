/**
 * A commit may answer thousands of requests. Their answers are sent in portions, in order, and the timer `wake` continues with
 * the next ones. If the quorum ends first, the rest are handled again like all requests under way: their values are committed,
 * so the next leader only answers them.
 */
import { EMPTY_FIFO, itemsOf, oldest, pushed, taken } from '../../base/fifo.ts'
import type { OutputJob, Request, ServiceEffect } from '../../service/contract.ts'
import { answer } from '../../service/reply.ts'
import type { Turn } from '../turn.ts'
import { excuse, logInternalError } from './contain.ts'
import { runServiceEffects } from './service-effect.ts'

const ANSWERS: ReadonlySet<ServiceEffect['_tag']> = new Set([
  'CommandAnswer',
  'Reply',
  'NoReply',
  'SendOsdmaps',
])

/** Does what follows from a commit: answers as far as there is room, everything else at once. */
export const afterCommit = (turn: Turn<'request'>, effects: readonly ServiceEffect[]): void => {
  runServiceEffects(
    turn,
    effects.filter(({ _tag }) => !ANSWERS.has(_tag)),
  )
  answerInPortions(
    turn,
    effects.filter(({ _tag }) => ANSWERS.has(_tag)),
  )
}

export const answerInPortions = (turn: Turn<'request'>, answers: readonly ServiceEffect[]): void => {
  if (answers.length === 0) return
  turn.update({ answersDue: answers.reduce(pushed, turn.state.answersDue) })
  sendAnswersDue(turn)
}

/** Sends the next answers that are due. */
export const sendAnswersDue = (turn: Turn<'request'>): void => {
  const { answersDue } = turn.state
  if (answersDue.length === 0) return
  const [answers, rest] = taken(answersDue, turn.room)
  turn.update({ answersDue: rest.length === 0 ? EMPTY_FIFO : rest })
  turn.serve(answers.length)
  runServiceEffects(turn, answers)
  if (rest.length > 0) turn.emit({ _tag: 'StartTimer', timer: 'wake', ms: 0 })
}

const STORE_WAIT_MS = 1000

/**
 * Works on a long output; when it is complete, its answers are due. The two oldest take turns, so that one does not hold up all
 * others, and few are in memory at once. See service/long-reply.ts.
 */
export const continueLongAnswers = (turn: Turn<'request'>): void => {
  const all = [...turn.state.longAnswers]
  if (all.length === 0) return
  // The store was dropped for a copy of another one: an output would lack what it has yet to read. Those of `ceph tell` read nothing.
  const isDropped = turn.state.paxos.stored.lastCommitted === 0n
  const first = all.find(([, askers]) => !isDropped || oldest(askers)?.message._tag === 'MCommand')
  const others = all.filter((one) => one !== first)
  if (first === undefined) {
    turn.emit({ _tag: 'StartTimer', timer: 'output', ms: STORE_WAIT_MS })
    return
  }
  const [job, askers] = first
  turn.spend(job.advance(turn.room, turn.state.store))
  if (job.isDone) {
    turn.update({ longAnswers: new Map(others) })
    answerInPortions(turn, itemsOf(askers).map(answerOf(turn, job)))
  } else turn.update({ longAnswers: new Map(others.toSpliced(1, 0, first)) })
  if (turn.state.longAnswers.size > 0) turn.emit({ _tag: 'StartTimer', timer: 'output', ms: 0 })
}

const answerOf = (turn: Turn, job: OutputJob): ((request: Request) => ServiceEffect) => {
  try {
    const reply = job.result()
    return (request) => answer(request, reply)
  } catch (error) {
    logInternalError(turn, "a command's output", error)
    return excuse
  }
}
