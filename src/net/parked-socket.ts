/** A socket that waits for its handshake. It is read meanwhile, because only reading shows that its client has disconnected. */
import type { Duplex } from 'node:stream'

/** Before the monitor replies, clients send less than a hundred bytes. */
const GREETING_BYTES_MAX = 4096

/**
 * Calls `left` when the socket closes. The returned function unparks the socket: it is then paused, with all received bytes put back
 * unread.
 */
export const park = (socket: Duplex, left = (): void => undefined): (() => void) => {
  let greeting = NOTHING
  const keep = (chunk: Buffer): void => {
    greeting = greeting === NOTHING ? chunk : Buffer.concat([greeting, chunk])
    if (greeting.length > GREETING_BYTES_MAX) socket.pause()
  }
  const close = (): void => void socket.destroy()
  socket.on('error', close).on('end', close).on('close', left).on('data', keep).resume()
  return () => {
    socket.pause().off('error', close).off('end', close).off('close', left).off('data', keep)
    socket.unshift(greeting)
  }
}

const NOTHING: Buffer = Buffer.alloc(0)
