/**
 * Logs refused peers and requests with their name, address and the reason. Anyone who can reach the port can cause refusals, so by default
 * only a few lines of each kind are written; the rest are counted, and debug_auth 10 shows them.
 *
 * Limits: REFUSAL_LINES_MAX lines of each kind in REFUSAL_WINDOW_MS, and one with the number of omitted lines;
 *         ENTITY_CHARS_MAX characters of a name.
 * Differs (output): Ceph writes a line or more to its log for every refused login or request, at level 0; this monitor limits the lines of
 * each kind per minute.
 */
import { oneLine } from '#base/text.ts'
import type { RefusalKind } from '#ceph/auth/refusal.ts'
import { printAddr } from '#ceph/codec/type/entity-addr.ts'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import type { Task } from '#monitor/core/task.ts'
import type { Turn } from '#monitor/core/turn.ts'
import type { RefusalLogState } from './state.ts'

export const REFUSAL_LINES_MAX = 10
export const REFUSAL_WINDOW_MS = 60_000
const ENTITY_CHARS_MAX = 80

export const NO_REFUSALS: RefusalLogState = { sinceMs: 0, counts: new Map() }

/** The log level of each kind of refusal. Refusals beyond the limit are logged at OVERFLOW_LEVEL. */
const LEVELS: Readonly<Record<RefusalKind, number>> = {
  MethodNotAllowed: 5,
  ModeNotAllowed: 1,
  Malformed: 1,
  NotAMonitor: 0,
  UnknownEntity: 0,
  WrongKey: 0,
  BadTicket: 0,
  BadAuthorizer: 0,
  NoCapability: 0,
  NoServiceKeys: 0,
}
const OVERFLOW_LEVEL = 10

export const logRefusal = (
  turn: Turn<'log'>,
  { refusal: { kind, result, why }, entityName, addr }: Extract<Task, { _tag: 'Refused' }>,
): void => {
  tickRefusals(turn)
  const { counts, sinceMs } = turn.state.refusalLog
  const count = (counts.get(kind) ?? 0) + 1
  const windowStartMs = counts.size === 0 ? turn.steadyMs : sinceMs
  turn.update({ refusalLog: { sinceMs: windowStartMs, counts: new Map([...counts, [kind, count]]) } })
  const peerName =
    entityName === undefined ? 'a peer' : oneLine(printEntityName(entityName), ENTITY_CHARS_MAX)
  const level = count <= REFUSAL_LINES_MAX ? LEVELS[kind] : OVERFLOW_LEVEL
  turn.log(level, `${peerName} at ${printAddr(addr)} refused with ${result}: ${why}`, 'auth')
}

/** At the end of a window, logs how many lines of each kind were omitted, and resets the counts. */
export const tickRefusals = (turn: Turn<'log'>): void => {
  const { counts, sinceMs } = turn.state.refusalLog
  const ageMs = turn.steadyMs - sinceMs
  if (counts.size === 0 || ageMs < REFUSAL_WINDOW_MS) return
  for (const [kind, count] of counts) {
    const omittedCount = count - REFUSAL_LINES_MAX
    if (omittedCount > 0)
      turn.log(
        LEVELS[kind],
        `${omittedCount} more refusals within a minute: ${kind}; debug_auth 10 logs each one`,
        'auth',
      )
  }
  turn.update({ refusalLog: NO_REFUSALS })
}
