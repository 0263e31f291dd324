/** Back pressure on clients while memory is low: their sockets are paused, so what they send stays in their own buffers. */

/** The throttled rate, for all clients together. */
const BYTES_PER_MS = 1000
/** Each chunk counts as at least this many bytes, because a small request takes more memory than its size. */
const CHUNK_BYTES_MIN = 2000
/** The longest pause, far below the 30 s after which a client leaves a silent monitor. Source: ceph option mon_client_ping_timeout. */
const PAUSE_MS_MAX = 2000

/** Returns for how many ms to pause a socket after a chunk of this size. */
export type Throttle = (bytes: number) => number

export const clientThrottle = (isOn: () => boolean, monotonicMs: () => number): Throttle => {
  let busyUntilMs = 0
  return (bytes) => {
    if (!isOn()) return 0
    const atMs = monotonicMs()
    const costMs = Math.max(bytes, CHUNK_BYTES_MIN) / BYTES_PER_MS
    busyUntilMs = Math.min(Math.max(busyUntilMs, atMs) + costMs, atMs + PAUSE_MS_MAX)
    return busyUntilMs - atMs
  }
}
