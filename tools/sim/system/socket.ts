/**
 * One end of a simulated TCP connection, as a stream of Node.js. Bytes arrive in order, in segments of any size. At most a window of
 * them is sent and not yet read, so a reader that pauses slows its writer.
 */
import { Duplex } from 'node:stream'
import type { Socket } from '#io/net/system.ts'
import type { Random } from '#tools/harness/random.ts'
import type { Process } from './process.ts'

/** Node.js reads at most this much at a time. */
const SEGMENT_BYTES_MAX = 64 << 10
const SPLIT_CHANCE = 0.05

/** The direction of a connection in which one end sends. */
export interface Route {
  readonly random: Random
  readonly windowBytes: number
  /** Calls `arrive` when a segment of this size has crossed the network, after all earlier ones. */
  readonly carry: (bytes: number, arrive: () => void) => void
}

export const systemError = (call: string, code: string): NodeJS.ErrnoException =>
  Object.assign(new Error(`${call} ${code}`), { code })

export class SimulatedSocket extends Duplex implements Socket {
  readonly owner: Process
  readonly remoteAddress: string
  readonly remotePort: number
  private connection: { readonly peer: SimulatedSocket; readonly route: Route } | undefined
  /** The write in progress. Its buffer belongs to the socket until `done` is called. */
  private writing: { rest: Buffer; readonly done: () => void } | undefined
  private finishedBytes = 0
  /** Sent, and not yet read by the peer. */
  private unreadBytes = 0
  /** The kernel's receive buffer; null is the end of the stream. */
  private readonly arrived: (Buffer | null)[] = []
  private isReading = false
  /** The kernel has forgotten the socket, and responds to further segments with a reset. */
  private isGone = false

  constructor(owner: Process, remoteAddress: string, remotePort: number) {
    // The default may change with Node.js, and a seed must repeat its run on each release.
    super({ allowHalfOpen: false, highWaterMark: 16 << 10 })
    this.owner = owner
    this.remoteAddress = remoteAddress
    this.remotePort = remotePort
  }

  get bytesWritten(): number {
    return this.finishedBytes + this.writableLength
  }

  setNoDelay(): this {
    return this
  }

  destroySoon(): void {
    if (this.writable) this.end()
    if (this.writableFinished) this.destroy()
    else this.once('finish', () => this.destroy())
  }

  /** The handshake of TCP is complete at this end. */
  establish(peer: SimulatedSocket, route: Route): void {
    this.connection = { peer, route }
    if (this.isGone) this.sendEnd()
    else this.sendMore()
  }

  /** The kernel closes the socket; after a power failure, without telling the peer. Unread bytes cause a reset (RFC 2525, 2.17). */
  forget(isSilent = false): void {
    if (this.isGone) return
    this.isGone = true
    this.writing = undefined
    const { connection } = this
    if (this.arrived.some((segment) => segment !== null))
      connection?.route.carry(0, () => connection.peer.reset())
    else if (!isSilent) this.sendEnd()
  }

  /** A reset arrives. */
  reset(): void {
    if (this.isGone) return
    this.forget(true)
    this.owner.run(() => this.destroy(systemError('read', 'ECONNRESET')))
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    const finish = (): void => {
      this.finishedBytes += chunk.length
      done()
    }
    if (!this.isGone) this.writing = { rest: chunk, done: finish }
    this.sendMore()
  }

  override _writev(chunks: { chunk: Buffer }[], done: () => void): void {
    this._write(Buffer.concat(chunks.map(({ chunk }) => chunk)), 'binary', done)
  }

  override _final(done: () => void): void {
    if (!this.isGone) this.sendEnd()
    done()
  }

  override _read(): void {
    this.isReading = true
    if (this.arrived.length > 0) this.owner.after(0, this.readNext)
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.forget()
    done(error)
  }

  private sendMore(): void {
    const { writing, connection } = this
    if (writing === undefined || connection === undefined) return
    const { random, windowBytes } = connection.route
    while (writing.rest.length > 0 && this.unreadBytes < windowBytes) {
      const most = Math.min(writing.rest.length, windowBytes - this.unreadBytes, SEGMENT_BYTES_MAX)
      const bytes = random.chance(SPLIT_CHANCE) ? 1 + random.below(most) : most
      this.unreadBytes += bytes
      this.send(Buffer.from(writing.rest.subarray(0, bytes)))
      writing.rest = writing.rest.subarray(bytes)
    }
    if (writing.rest.length > 0) return
    this.writing = undefined
    writing.done()
  }

  private sendEnd(): void {
    this.send(null)
  }

  private send(segment: Buffer | null): void {
    if (this.connection === undefined) return
    const { peer, route } = this.connection
    route.carry(segment?.length ?? 0, () => peer.arrive(segment))
  }

  private arrive(segment: Buffer | null): void {
    const { connection } = this
    if (this.isGone) {
      if (segment !== null) connection?.route.carry(0, () => connection.peer.reset())
      return
    }
    if (this.arrived.at(-1) === null || this.readableEnded) return
    this.arrived.push(segment)
    this.owner.run(this.readNext)
  }

  private readonly readNext = (): void => {
    if (!this.isReading || this.isGone) return
    const segment = this.arrived.shift()
    if (segment === undefined) return
    this.isReading = false
    if (segment !== null) this.acknowledge(segment.length)
    this.push(segment)
  }

  /** Opens the peer's window. Only a peer that waits for that needs an event. */
  private acknowledge(bytes: number): void {
    if (this.connection === undefined) return
    const { peer, route } = this.connection
    peer.unreadBytes -= bytes
    if (peer.writing !== undefined) route.carry(0, () => peer.owner.run(() => peer.sendMore()))
  }
}
