/**
 * Back pressure on sessions whose requests wait: the messenger calls `mustWait` before it reads each frame. Clients and daemons have
 * separate byte limits, and share one limit on the number of requests. Forwarded requests are limited by the peon that forwards them.
 *
 * Differs (safe): At `mon_client_bytes` or `mon_daemon_bytes`, Ceph stops reading from all peers of that kind. This monitor
 *          still reads from peers without a pending request, up to twice the limit.
 */
import { limitsOf } from '../../core/limits.ts'
import type { MonitorState } from '../../core/state.ts'
import { isSendQueueFull } from '../session/send-queue.ts'
import { limitOptionOf, type LimitOption } from './request-table.ts'

/** Returns the total size of the pending requests that count towards the limit `option`. */
export const pendingBytes = ({ waiters, routed, mgrClient }: MonitorState, option: LimitOption): number =>
  waiters.bytesUnder(option) + routed.bytesUnder(option) + mgrClient.commands.bytesUnder(option)

export const mustWait = (state: MonitorState, connection: number): boolean => {
  if (isSendQueueFull(state, connection)) return true
  const { sessions, waiters, routed, config } = state
  const count = waiters.size + routed.size
  const session = count === 0 ? undefined : sessions.get(connection)
  const option = session === undefined ? undefined : limitOptionOf({ session })
  if (option === undefined) return false
  const sessionCount = waiters.countOfSession(connection) + routed.countOfSession(connection)
  const { requestsMax } = limitsOf(state)
  if (count >= requestsMax && sessionCount * sessions.size >= requestsMax) return true
  const bytesMax = config.options.int(option)
  return bytesMax > 0 && pendingBytes(state, option) >= (sessionCount > 0 ? bytesMax : 2 * bytesMax)
}
