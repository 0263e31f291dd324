/** Opens a socket to a peer and starts the handshake on it. */
import { ipOf, portOf, type EntityAddr } from '#ceph/codec/type/entity-addr.ts'
import { HandshakeAttempt } from './attempt.ts'
import { Link } from './link.ts'
import type { NetContext } from './net-context.ts'
import type { SocketPool } from './socket-link.ts'
import type { Network, Socket } from './system.ts'

/** Returns the function that opens outgoing sockets. `ownType` is the entity type of this process. */
export const createDialer =
  (ownType: number, network: Network, socketOptions: NetContext['socketOptions']): NetContext['dial'] =>
  ({ id, type, target }, authClient, host) =>
    new HandshakeAttempt({
      id,
      host,
      authClient,
      input: (peerAddr) => ({
        side: 'connecting',
        ownType,
        peerAddr,
        peerType: type,
        request: authClient.request,
        fallbackRequest: authClient.fallback?.request,
      }),
      scheduler: socketOptions.pool.pump.scheduler,
      timeoutMs: socketOptions.pool.limits.readyTimeoutMs,
      makeLink: (handler) =>
        new Link(connectWithTimeout(network, socketOptions.pool, target), {
          ...socketOptions,
          handler,
          peerAddr: target,
        }),
    })

/** Opens a socket that fails if the peer's host does not accept the connection within `connectTimeoutMs`. */
export const connectWithTimeout = (
  network: Network,
  { pump, limits }: SocketPool,
  target: EntityAddr,
): Socket => {
  const ms = limits.connectTimeoutMs
  const socket = network.connect(ipOf(target), portOf(target))
  let isPending = true
  const expire = (): void => {
    if (isPending) socket.destroy(new Error(`the host has not replied within ${ms} ms`))
  }
  // The sockets are polled first: after a pause of this process, the timer fires before a connection that has long been accepted is seen.
  const stopTimer = pump.scheduler.after(ms, () => pump.scheduler.defer(expire))
  const cancel = (): void => {
    isPending = false
    stopTimer()
  }
  return socket.once('connect', cancel).once('close', cancel)
}
