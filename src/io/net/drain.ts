/** Tells the monitor when a socket has room for the next chunk of a long output. */
import type { ConnectionId } from '#ceph/message/connection.ts'
import type { Connection, NetContext } from './net-context.ts'

/** How often a congested socket is checked. It has megabytes to send, so it does not run empty meanwhile. */
const POLL_MS = 10

/** Emits Drained once the connection is not congested; emits nothing if `find` shows that it has closed. */
export const reportDrain = (
  net: NetContext,
  connection: ConnectionId,
  find: () => Connection | undefined,
): void => {
  const check = (): void => {
    const found = find()
    if (found === undefined) return
    if (found.link?.isCongested === true) net.scheduler.afterUnref(POLL_MS, check)
    else net.emit({ _tag: 'Drained', connection })
  }
  // The messages of this event are counted only after their flush.
  net.scheduler.defer(check)
}
