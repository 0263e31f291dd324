/**
 * One socket, for either protocol: reads bytes, writes buffers, and reports the loss of the socket. What is written in one
 * turn of the event loop is sent in one write.
 *
 * Limits: the unsent bytes of one socket, and the bytes that all sockets hold together; see limit.ts.
 */
import type { Socket } from 'node:net'
import { BLANK_ADDR, entityAddr, type AddrType, type EntityAddr } from '../codec/type/entity-addr.ts'
import { BulkTurns, PIECE_BYTES } from './bulk-turns.ts'
import type { HeldBytes } from './held-bytes.ts'
import { LATE_MS, type OptionalCrcs, UNREAD_BYTES_MAX, UNSENT_BYTES_MAX } from './limit.ts'
import { Outbox } from './outbox.ts'
import type { Outgoing } from './outgoing.ts'
import type { Throttle } from './throttle.ts'

/** Handles what a link reads. The handler may be replaced while the frames of one chunk are read. */
export interface ChunkHandler {
  /** All frames of a chunk have been handed over. */
  readonly chunkDone: () => void
  /** The socket is closed, or its stream is invalid. Called once, unless `close` or `abandon` was called first. */
  readonly linkLost: (reason: string) => void
}

export interface LinkOptions<Handler extends ChunkHandler> {
  readonly optionalCrcs?: OptionalCrcs
  readonly handler: Handler
  readonly awakeMs: () => number
  readonly peerAddr?: EntityAddr
  readonly unsentBytesMax?: number
  readonly held?: HeldBytes
  readonly turns?: BulkTurns
}

/** A closing socket whose peer does not take the last bytes is destroyed after this. */
const LINGER_MS = 2_000

export abstract class SocketLink<Handler extends ChunkHandler> {
  /** The peer's address, with nonce 0. */
  readonly peerAddr: EntityAddr
  /** When the last bytes arrived, milliseconds since 1970. */
  heardMs: number
  protected handler: Handler
  /** To be sent at the end of this turn. */
  protected out: Outgoing[] = []
  private readonly socket: Socket
  private readonly outbox: Outbox
  private closed = false
  private isTrusted = false
  /** See `readInTurn`. */
  private postpones: ((read: () => void) => boolean) | undefined
  private isPostponed = false
  private throttle: Throttle | undefined
  private isThrottled = false
  private flushScheduled = false
  private lateFlush: NodeJS.Timeout | undefined
  private readonly unsentBytesMax: number
  /** Undefined when this socket no longer counts. */
  private held: HeldBytes | undefined

  constructor(socket: Socket, addrType: AddrType, options: LinkOptions<Handler>) {
    this.socket = socket
    this.outbox = new Outbox(socket, options.turns ?? new BulkTurns(options.awakeMs))
    this.handler = options.handler
    this.unsentBytesMax = options.unsentBytesMax ?? UNSENT_BYTES_MAX
    this.held = options.held
    this.peerAddr = options.peerAddr ?? socketAddr(socket, addrType)
    // The listeners must not refer to `options`: its handler is the handshake, with all the frames of it.
    const { awakeMs } = options
    this.heardMs = awakeMs()
    let cause = 'peer closed the socket'
    socket.setNoDelay(true)
    socket.on('data', (chunk) => {
      this.heardMs = awakeMs()
      this.pauseFor(this.throttle?.(chunk.length) ?? 0)
      this.push(chunk)
      this.isPostponed ||= this.postpones?.(this.readPostponed) === true
      if (!this.isPostponed) this.readAll()
      else if (this.pendingBytes > UNREAD_BYTES_MAX) socket.pause()
      this.held?.moved(this, chunk.length)
    })
    socket.on('error', (error) => (cause = error.message))
    socket.on('close', () => {
      if (this.isPostponed) this.readAll()
      this.uncount()
      this.outbox.drop()
      this.lose(cause)
    })
  }

  /** Takes a chunk that has arrived. */
  protected abstract push(chunk: Buffer): void
  /** Passes the next frame to the handler; false when it is incomplete, or the link is lost. */
  protected abstract readOne(): boolean
  /** Bytes that have arrived and are not read. */
  protected abstract get pendingBytes(): number

  get isClosed(): boolean {
    return this.closed
  }

  /** Bytes held for this socket: incomplete frames and unsent data. */
  get heldBytes(): number {
    return this.pendingBytes + this.outbox.heldBytes
  }

  giveWay(reason: string): void {
    this.lose(reason)
  }

  /** The peer is a monitor: its session has its own limits. */
  trust(): void {
    this.uncount()
    this.isTrusted = true
    this.outbox.isUrgent = true
  }

  /** The peer is a client, whose frames may have to wait; see `postpones` in delivery.ts. */
  readInTurn(postpones: (read: () => void) => boolean, throttle?: Throttle): void {
    this.postpones = postpones
    this.throttle = throttle
  }

  /** Sends what was written, then closes. The handler is not called again. */
  close(): void {
    if (this.closed) return
    this.flush()
    this.closed = true
    this.outbox.afterAll(() => this.socket.destroySoon())
    const linger = setTimeout(() => this.socket.destroy(), LINGER_MS).unref()
    this.socket.once('close', () => clearTimeout(linger))
  }

  /** Closes at once. The handler is not called again. */
  abandon(): void {
    this.closed = true
    this.outbox.drop()
    this.socket.destroy()
  }

  protected lose(reason: string): void {
    if (this.closed) return
    this.abandon()
    this.handler.linkLost(reason)
  }

  protected scheduleFlush(): void {
    if (this.flushScheduled || this.closed) return
    this.flushScheduled = true
    const flush = (): void => {
      this.flushScheduled = false
      this.flush()
    }
    // When one event sends both, answers to clients leave before messages to peer monitors, which no client waits for.
    queueMicrotask(this.isTrusted ? () => queueMicrotask(flush) : flush)
  }

  /** For data that can wait to be sent together with the next write. */
  protected scheduleLateFlush(): void {
    this.lateFlush ??= setTimeout(() => this.flush(), LATE_MS)
  }

  private readAll(): void {
    while (!this.closed && this.readOne());
    if (!this.closed) this.handler.chunkDone()
  }

  private readonly readPostponed = (): void => {
    this.isPostponed = false
    this.readAll()
    if (!this.isThrottled) this.socket.resume()
  }

  private pauseFor(ms: number): void {
    if (ms === 0) return
    this.isThrottled = true
    this.socket.pause()
    setTimeout(() => {
      this.isThrottled = false
      if (!this.isPostponed) this.socket.resume()
    }, ms).unref()
  }

  private uncount(): void {
    this.held?.remove(this)
    this.held = undefined
  }

  private flush(): void {
    clearTimeout(this.lateFlush)
    this.lateFlush = undefined
    if (this.closed || this.out.length === 0) return
    const out = this.out
    this.out = []
    const { heldBytes } = this.outbox
    this.outbox.send(out)
    const { unsentBytes } = this.outbox
    if (!this.isTrusted && unsentBytes > this.unsentBytesMax)
      this.lose(`too many unsent bytes: ${unsentBytes}`)
    // A large frame that others are sending too takes memory only for one piece.
    if (unsentBytes > 0)
      this.held?.moved(
        this,
        Math.max(0, this.outbox.heldBytes - heldBytes) + Math.min(unsentBytes, PIECE_BYTES),
      )
  }
}

const IPV4_MAPPED = '::ffff:'

const socketAddr = ({ remoteAddress, remotePort }: Socket, type: AddrType): EntityAddr => {
  if (remoteAddress === undefined || remotePort === undefined) return BLANK_ADDR
  const mapped = remoteAddress.startsWith(IPV4_MAPPED) && remoteAddress.includes('.')
  const ip = mapped ? remoteAddress.slice(IPV4_MAPPED.length) : remoteAddress
  // A link-local IPv6 address carries its interface after a percent sign.
  return entityAddr(type, ip.split('%', 1)[0] ?? ip, remotePort)
}
