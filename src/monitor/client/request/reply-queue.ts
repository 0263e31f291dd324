/**
 * Sends replies in order and in batches, through the queue `replies`, because one commit may complete thousands of requests.
 * If the quorum ends first, the remaining requests are handled again like all requests in progress. Their values are committed,
 * so the next leader only sends the stored replies.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { EMPTY_FIFO, fifoItems, fifoPush, fifoTake } from '#base/fifo.ts'
import { withoutEntry } from '#base/ordered.ts'
import type { JobOutcome } from '#monitor/core/event.ts'
import { stepItemsOf } from '#monitor/core/limits.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { replyEffect } from '#service/command/reply.ts'
import type { CommandReply, ServiceEffect } from '#service/contract.ts'
import { isAwaited } from './job.ts'
import { internalErrorReply, logInternalError } from './rollback.ts'
import { runServiceEffects } from './service-effect.ts'
import { wait } from './waiter.ts'

/** The effects that complete a request. */
export const COMPLETING_EFFECTS: ReadonlySet<ServiceEffect['_tag']> = new Set([
  'CommandReply',
  'Reply',
  'NoReply',
  'SendOsdmaps',
])

/** Runs the effects of a commit: replies through their queue, everything else at once. */
export const runCommitEffects = (turn: Turn<'request'>, effects: readonly ServiceEffect[]): void => {
  runServiceEffects(
    turn,
    effects.filter(({ _tag }) => !COMPLETING_EFFECTS.has(_tag)),
  )
  enqueueReplies(
    turn,
    effects.filter(({ _tag }) => COMPLETING_EFFECTS.has(_tag)),
  )
}

export const enqueueReplies = (turn: Turn<'request'>, replies: readonly ServiceEffect[]): void => {
  if (replies.length === 0) return
  const { repliesDue } = turn.state
  turn.update({ repliesDue: replies.reduce(fifoPush, repliesDue) })
  if (repliesDue.length > 0) turn.schedule('replies')
  else sendReplies(turn)
}

export const sendReplies = (turn: Turn<'request'>): void => {
  const [replies, rest] = fifoTake(turn.state.repliesDue, stepItemsOf(turn.state))
  turn.update({ repliesDue: rest.length === 0 ? EMPTY_FIFO : rest })
  runServiceEffects(turn, replies)
  if (rest.length > 0) turn.schedule('replies')
}

export const handleRequestJobDone = (turn: Turn<'request'>, id: number, outcome: JobOutcome): void => {
  const job = expectDefined(turn.state.jobs.get(id), 'a job that has finished')
  const requests = fifoItems(job.requests).filter((request) => isAwaited(turn, request))
  turn.update({ jobs: withoutEntry(turn.state.jobs, id) })
  if (E.isLeft(outcome)) {
    logInternalError(turn, `a command's ${job.of}`, outcome.left)
    enqueueReplies(
      turn,
      requests.map((request) => internalErrorReply(request)),
    )
  } else if (job.of === 'input') {
    for (const request of requests)
      wait(turn, { _tag: 'Quorum' }, { ...request, loaded: { value: outcome.right } })
  } else {
    // The cast is safe: an output job runs the `work` of a LongReply, which returns a CommandReply.
    const reply = outcome.right as CommandReply
    enqueueReplies(
      turn,
      requests.map((request) => replyEffect(request, reply)),
    )
  }
}
