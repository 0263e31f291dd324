/**
 * A commit may complete thousands of requests. The queue `replies` sends their replies in chunks, in order.
 * If the quorum ends first, the remaining requests are handled again like all requests in progress. Their values are committed,
 * so the next leader only sends the stored replies.
 */
import * as E from 'fp-ts/lib/Either.js'
import { known } from '../../base/assert.ts'
import { EMPTY_FIFO, itemsOf, pushed, taken } from '../../base/fifo.ts'
import { withoutEntry } from '../../base/ordered.ts'
import { STEP_ITEMS_MAX } from '../../base/work.ts'
import type { CommandReply, ServiceEffect } from '../../service/contract.ts'
import { answer } from '../../service/reply.ts'
import type { JobOutcome } from '../event.ts'
import type { Turn } from '../turn.ts'
import { excuse, logInternalError } from './contain.ts'
import { isAwaited } from './job.ts'
import { runServiceEffects } from './service-effect.ts'
import { wait } from './waiter.ts'

/** The effects that end a request. */
export const ENDING: ReadonlySet<ServiceEffect['_tag']> = new Set([
  'CommandAnswer',
  'Reply',
  'NoReply',
  'SendOsdmaps',
])

/** Runs the effects of a commit: replies through their queue, everything else at once. */
export const afterCommit = (turn: Turn<'request'>, effects: readonly ServiceEffect[]): void => {
  runServiceEffects(
    turn,
    effects.filter(({ _tag }) => !ENDING.has(_tag)),
  )
  enqueueReplies(
    turn,
    effects.filter(({ _tag }) => ENDING.has(_tag)),
  )
}

export const enqueueReplies = (turn: Turn<'request'>, answers: readonly ServiceEffect[]): void => {
  if (answers.length === 0) return
  const { answersDue } = turn.state
  turn.update({ answersDue: answers.reduce(pushed, answersDue) })
  // Old osdmaps may have to be read from the disk.
  if (answersDue.length > 0 || answers.some(({ _tag }) => _tag === 'SendOsdmaps')) turn.schedule('replies')
  else sendReplies(turn)
}

export const sendReplies = (turn: Turn<'request'>): void => {
  const [answers, rest] = taken(turn.state.answersDue, STEP_ITEMS_MAX)
  turn.update({ answersDue: rest.length === 0 ? EMPTY_FIFO : rest })
  runServiceEffects(turn, answers)
  if (rest.length > 0) turn.schedule('replies')
}

export const requestJobDone = (turn: Turn<'request'>, id: number, outcome: JobOutcome): void => {
  const job = known(turn.state.jobs.get(id), 'a job that has ended')
  const requests = itemsOf(job.requests).filter((request) => isAwaited(turn, request))
  turn.update({ jobs: withoutEntry(turn.state.jobs, id) })
  if (E.isLeft(outcome)) {
    logInternalError(turn, `a command's ${job.of}`, outcome.left)
    enqueueReplies(
      turn,
      requests.map((request) => excuse(request)),
    )
  } else if (job.of === 'input') {
    for (const request of requests)
      wait(turn, { _tag: 'Quorum' }, { ...request, loaded: { value: outcome.right } })
  } else {
    // The job is the work of a LongReply.
    const reply = outcome.right as CommandReply
    enqueueReplies(
      turn,
      requests.map((request) => answer(request, reply)),
    )
  }
}
