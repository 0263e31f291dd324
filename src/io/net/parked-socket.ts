/** A socket that waits for its handshake. It is read meanwhile, because only reading shows that its client has disconnected. */
import type { Duplex } from 'node:stream'

/** A parked socket is paused above this many bytes. Clients send less than a hundred bytes before the monitor replies. */
const PARKED_BYTES_MAX = 4096

/**
 * Parks a socket, and calls `onClose` if it closes meanwhile. The returned function unparks the socket, which is then paused, with all
 * received bytes put back unread.
 */
export const park = (socket: Duplex, onClose = (): void => undefined): (() => void) => {
  let received = NO_BYTES
  const keep = (chunk: Buffer): void => {
    received = received === NO_BYTES ? chunk : Buffer.concat([received, chunk])
    if (received.length > PARKED_BYTES_MAX) socket.pause()
  }
  const close = (): void => void socket.destroy()
  socket.on('error', close).on('end', close).on('close', onClose).on('data', keep).resume()
  return () => {
    socket.pause().off('error', close).off('end', close).off('close', onClose).off('data', keep)
    socket.unshift(received)
  }
}

const NO_BYTES: Buffer = Buffer.alloc(0)
