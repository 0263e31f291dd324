/**
 * Catches exceptions thrown by request handlers. An exception is an internal error, which elsewhere terminates the process. Terminating
 * here would let one client's request crash all monitors, one after the other, as the request is forwarded and resent. The monitor's state
 * is immutable, so a failed request is simply rolled back: its sender gets EIO, and the stack trace is logged and left in a crash report.
 *
 * Exceptions in the handlers of messages between monitors are not caught: a monitor that violates an invariant of consensus must stop.
 */
import { ERRNO } from '#ceph/errno.ts'
import { rethrowMiss, ReadError } from '#ceph/store/read-error.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { replyEffect, failed } from '#service/command/reply.ts'
import type { Request, ServiceEffect } from '#service/contract.ts'
import { printSender } from '#service/message/sender.ts'
import { runServiceEffects } from './service-effect.ts'

/** Runs `handle`, the handler of `request`, and undoes its changes when it throws. */
export const runOrRollBack = (turn: Turn<'request'>, request: Request, handle: () => void): void => {
  if (isPeerMon(request)) {
    handle()
    return
  }
  const before = turn.mark()
  try {
    handle()
  } catch (error) {
    rethrowMiss(error)
    turn.rollback(before)
    const { session, message, command } = request
    const what = command === undefined ? message._tag : `${message._tag} '${command.prefix}'`
    logInternalError(turn, `${what} from ${printSender(session)}`, error)
    runServiceEffects(turn, [internalErrorReply(request)])
  }
}

/** Runs `read`, which only formats the state for an operator, a manager or a ping. Undefined if it throws; the stack trace is logged. */
export const readOrLog = <A>(turn: Turn, what: string, read: () => A): A | undefined => {
  const before = turn.mark()
  try {
    return read()
  } catch (error) {
    rethrowMiss(error)
    turn.rollback(before)
    logInternalError(turn, what, error)
    return undefined
  }
}

export const INTERNAL_ERROR = failed(ERRNO.EIO, 'internal error; see the log of the monitor')

/** Returns the effect that completes a failed request. Only commands get an error reply. */
export const internalErrorReply = (request: Request, reply = INTERNAL_ERROR): ServiceEffect =>
  request.message._tag === 'MMonCommand' || request.message._tag === 'MCommand'
    ? replyEffect(request, reply)
    : { _tag: 'NoReply', request }

/** Logs that the operation `what` has failed, with the details of the internal error or of the unreadable store. */
export const logInternalError = (turn: Turn, what: string, error: unknown): void => {
  if (error instanceof ReadError) {
    turn.log(-1, `${what} has failed: ${error.message}`)
    return
  }
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error)
  turn.emit({ _tag: 'Log', subsystem: 'mon', level: -1, text: `${what} internal error:`, stack })
  for (const line of stack.split('\n')) turn.log(-1, line)
}

const isPeerMon = ({ session }: Request): boolean => session.sender.kind === 'mon' && !session.isRouted
