/**
 * The limits of pending requests; docs/reference/protocol.md lists all places where they wait. Clients and daemons have separate byte
 * limits, and share one limit on the number of requests. No single key can use up a limit for the others.
 *
 * Direct sessions get back pressure: the messenger calls `mustWait` before it reads each frame. A peon's connection also carries its votes,
 * and is never paused. So the leader admits what its peons can have pending together, and refuses the rest. Only requests whose clients have
 * gone add up to that, behind a peon that does not report them (route.ts).
 *
 * Differs (safe): At `mon_client_bytes` or `mon_daemon_bytes`, Ceph stops reading from all peers of that kind. This monitor still reads from
 * peers without a pending request, up to 1.5 times the limit for one key, and twice the limit for all.
 * Differs (refuses): While the leader has more requests of a key than its peons admit, it refuses a client's forwarded command with `EAGAIN`,
 * and makes a daemon repeat its request at another monitor. Ceph's leader has no limit.
 */
import { isFullFor, type SharedLimit } from '#base/shared-limit.ts'
import { limitsOf } from '#monitor/core/limits.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Session } from '#service/contract.ts'
import { isSendQueueFull } from '../session/send-queue.ts'
import { limitOptionOf, type LimitOption, ROUTED_OVERHEAD_BYTES } from './request-table.ts'

/** The largest request that a client or daemon can send, and so the most by which one that was admitted exceeds a limit. */
export const REQUEST_BYTES_MAX = 64 << 20

/** Returns the total size of the pending requests that count towards the limit `option`. */
export const pendingBytes = (
  { waiters, routed, mgrClient }: MonitorState,
  option: LimitOption,
  isRouted = false,
): number =>
  waiters.bytesUnder(option, isRouted) +
  routed.bytesUnder(option, isRouted) +
  mgrClient.commands.bytesUnder(option, isRouted)

const pendingBytesOfKey = ({ waiters, routed, mgrClient }: MonitorState, session: Session): number =>
  waiters.bytesOfKey(session) + routed.bytesOfKey(session) + mgrClient.commands.bytesOfKey(session)

/** How much of the option's value one key may have pending: more than one session may, because many clients share a key. */
const KEY_FACTOR = 1.5

/** The reserve holds the largest request, so the last request of another key cannot use it up. */
const limitOf = (keyMax: number, totalMax: number): SharedLimit => ({
  keyMax,
  totalMax,
  reserve: REQUEST_BYTES_MAX + ROUTED_OVERHEAD_BYTES,
})

/** The limit for direct sessions, if the option's value is `bytesMax`. */
export const directLimit = (bytesMax: number): SharedLimit => limitOf(KEY_FACTOR * bytesMax, 2 * bytesMax)

/** The leader's limit for the clients of its peons. */
export const forwardLimit = (bytesMax: number, peons: number): SharedLimit => {
  const keyMax = peons * (KEY_FACTOR * bytesMax + REQUEST_BYTES_MAX)
  return limitOf(keyMax, 2 * keyMax)
}

const isFull = (state: MonitorState, session: Session, option: LimitOption, limit: SharedLimit): boolean =>
  isFullFor(() => pendingBytesOfKey(state, session), pendingBytes(state, option, session.isRouted), limit)

/** On the leader: whether a request that a peon has forwarded for `session` exceeds the limits. */
export const exceedsForwardLimit = (state: MonitorState, session: Session): boolean => {
  const option = limitOptionOf({ session })
  if (option === undefined || session.sender.kind === 'mon') return false
  const bytesMax = state.config.options.int(option)
  return bytesMax > 0 && isFull(state, session, option, forwardLimit(bytesMax, state.quorum.ranks.length - 1))
}

export const mustWait = (state: MonitorState, connection: number): boolean => {
  if (isSendQueueFull(state, connection)) return true
  const { sessions, waiters, routed, config } = state
  const count = waiters.size + routed.size
  const session = count === 0 ? undefined : sessions.get(connection)
  const option = session === undefined ? undefined : limitOptionOf({ session })
  if (session === undefined || option === undefined) return false
  const sessionCount = waiters.countOfSession(connection) + routed.countOfSession(connection)
  const { requestsMax } = limitsOf(state)
  if (count >= requestsMax && sessionCount * sessions.size >= requestsMax) return true
  const bytesMax = config.options.int(option)
  if (bytesMax <= 0) return false
  return (
    (sessionCount > 0 && pendingBytes(state, option) >= bytesMax) ||
    isFull(state, session, option, directLimit(bytesMax))
  )
}
