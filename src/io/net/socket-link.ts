/**
 * One socket, for either protocol: reads bytes, writes buffers, and reports the loss of the socket. Small frames that are
 * queued in one run of the pump (the messenger's scheduler, pump.ts) are sent in one write.
 *
 * Back pressure: a peer's requests are not delivered while the runtime has too many of them pending, or too many replies are unsent. When
 * UNREAD_BYTES_MAX bytes are waiting, the peer's socket is paused, and TCP slows the sender. Peer monitors are never paused. The limits are
 * in limit.ts.
 *
 * Frames are read ahead of the waiting requests, because a peer disconnects after 30 s without a reply to its keepalives.
 * Source: ceph src/mon/MonClient.cc MonClient::tick; option mon_client_ping_timeout.
 */
import { BLANK_ADDR, entityAddr, type AddrType, type EntityAddr } from '#ceph/codec/type/entity-addr.ts'
import type { SocketReport } from '#ceph/message/connection.ts'
import { BufferLimiter, OSD_CLOSE_FACTOR, type BufferingSocket } from './buffer-limiter.ts'
import { BulkQueue } from './bulk-queue.ts'
import { COALESCE_DELAY_MS, type OptionalCrcs, READ_AHEAD_MAX, UNREAD_BYTES_MAX } from './limit.ts'
import type { NetLimits } from './net-context.ts'
import { Outbox } from './outbox.ts'
import { BULK_BYTES_MIN, type Outgoing } from './outgoing.ts'
import type { Pump, Queue } from './pump.ts'
import type { Cancel, Socket } from './system.ts'
import type { Throttle } from './throttle.ts'

/** The callbacks of a link. The handler may be replaced while the frames of one chunk are read. */
export interface ChunkHandler {
  /** Called for a peer monitor when all frames that have arrived have been passed to the handler. */
  readonly chunkDone?: () => void
  /**
   * The socket is closed, or its stream is invalid. Called once, unless `close` or `abandon` was called first. `isTooLarge`: a frame
   * exceeds its limit, and would do so again on another socket.
   */
  readonly linkLost: (reason: string, isTooLarge?: boolean) => void
}

/** The scheduler, queues and limits that all sockets of a messenger share. */
export interface SocketPool {
  readonly pump: Pump
  readonly bulkQueue: BulkQueue
  /** The memory limits for large incomplete frames (`input`) and for unsent bytes (`output`). */
  readonly input: BufferLimiter
  readonly output: BufferLimiter
  /** Unsent bytes for OSDs. Separate from `output`, so that clients cannot get OSDs paused, and booting OSDs cannot block clients. */
  readonly osdOutput: BufferLimiter
  readonly limits: NetLimits
  readonly limitSendQueue?: ((socket: Socket) => void) | undefined
}

export const createSocketPool = (pump: Pump, limits: NetLimits): SocketPool => ({
  pump,
  bulkQueue: new BulkQueue(pump, limits.chunkBytes),
  input: new BufferLimiter(pump, limits),
  output: new BufferLimiter(pump, limits),
  // `osdOutput` has no stall timeout: replies to pending requests keep it over its limit for a long time, even while all OSDs are reading.
  osdOutput: new BufferLimiter(pump, { ...limits, stallTimeoutMs: Infinity }, OSD_CLOSE_FACTOR),
  limits,
})

export interface LinkOptions<Handler extends ChunkHandler> {
  readonly pool: SocketPool
  readonly optionalCrcs?: OptionalCrcs
  readonly handler: Handler
  readonly peerAddr?: EntityAddr
}

interface BackPressure {
  /** Only clients and OSDs are paused when the shared buffers are full: manager and MDS beacons must arrive within seconds. */
  readonly isClient: boolean
  readonly isOsd: boolean
  /** The identity of the peer's cephx key. */
  readonly key: number | undefined
  readonly mustWait: () => boolean
  readonly throttle: Throttle | undefined
}

/** This much of an incomplete frame is always read, and does not count towards the limit of `SocketPool.input`. */
const SMALL_FRAME_BYTES = 2 * UNREAD_BYTES_MAX
/** Node.js reads up to this much at a time. */
const READ_BYTES = 64 * 1024
/** A peer is paused at this fraction of its limit of unsent bytes. The remainder is for replies to requests in progress. */
const UNSENT_PAUSE_FRACTION = 1 / 8
/** A closing socket whose peer does not read the last bytes is destroyed after this time. */
const LINGER_MS = 2_000

/** What can be read about a socket of either protocol. */
export interface LinkView {
  readonly socket: Socket
  readonly peerAddr: EntityAddr
  readonly lastReceivedMs: number
  readonly isCongested: boolean
  readonly negotiated: Pick<SocketReport, 'mode' | 'revision'>
}

export abstract class SocketLink<Handler extends ChunkHandler> {
  /** The peer's address, with nonce 0. */
  readonly peerAddr: EntityAddr
  /** When the last bytes arrived, by the monotonic clock. */
  lastReceivedMs: number
  protected handler: Handler
  /** The parts that the next flush will send. */
  protected out: Outgoing[] = []
  readonly socket: Socket
  private readonly outbox: Outbox
  private closed = false
  private isPeerMonitor = false
  private readonly pool: SocketPool
  private queue: Queue = 'handshake'
  private pressure: BackPressure | undefined
  /** Requests that were read ahead, and their size. */
  private readonly requests: { readonly bytes: number; readonly deliver: () => void }[] = []
  private requestBytes = 0
  private isThrottled = false
  /** Why the socket has closed. The frames that arrived before are still read. */
  private endCause: string | undefined
  /** The size of the first `outCount` parts of `out`. */
  private outBytes = 0
  private outCount = 0
  private flushScheduled = false
  private cancelLateFlush: Cancel | undefined
  private readonly key = (): number | undefined => this.pressure?.key
  private readonly input: BufferingSocket = {
    key: this.key,
    bytes: () => Math.max(0, this.undeliveredBytes - SMALL_FRAME_BYTES - READ_BYTES),
    isBlocked: () => this.isThrottled || this.pressure?.mustWait() === true,
    close: (reason) => this.failLink(reason),
  }
  private readonly output: BufferingSocket = {
    key: this.key,
    bytes: () => this.outbox.memoryBytes,
    isStalled: () =>
      this.pressure?.isOsd === true &&
      this.outbox.stalledMs(this.pool.pump.awakeMs()) > this.pool.limits.osdStallTimeoutMs,
    close: this.input.close,
  }

  constructor(socket: Socket, addrType: AddrType, options: LinkOptions<Handler>) {
    // The listeners must not capture `options`, which would keep the handshake and all of its frames in memory.
    const { pool } = options
    this.socket = socket
    this.pool = pool
    this.outbox = new Outbox(socket, pool.bulkQueue)
    this.handler = options.handler
    this.peerAddr = options.peerAddr ?? socketAddr(socket, addrType)
    this.lastReceivedMs = pool.pump.awakeMs()
    let cause = 'peer closed the socket'
    socket.setNoDelay(true)
    socket.on('data', (chunk: Buffer) => this.receive(chunk))
    socket.on('error', (error) => (cause = error.message))
    socket.on('close', () => {
      this.endCause = cause
      this.release()
      this.scheduleRead()
    })
  }

  /** Buffers a chunk that has arrived. */
  protected abstract push(chunk: Buffer): void
  /** Passes the next frame to the handler; false when it is incomplete, or the link is lost. */
  protected abstract readOne(): boolean
  /** The number of bytes that have been received but not yet parsed into frames. */
  protected abstract get pendingBytes(): number

  get isClosed(): boolean {
    return this.closed
  }

  protected get hasEnded(): boolean {
    return this.endCause !== undefined
  }

  private get undeliveredBytes(): number {
    return this.pendingBytes + this.requestBytes
  }

  private get outputGroup(): BufferLimiter {
    return this.pressure?.isOsd === true ? this.pool.osdOutput : this.pool.output
  }

  /** Marks the peer as a monitor: its socket is read at once, and its session has its own limits. */
  markAsMonitor(): void {
    this.outputGroup.remove(this.output)
    this.isPeerMonitor = true
    this.outbox.isUrgent = true
  }

  /** Turns on back pressure, once a client or daemon has logged in. */
  enableBackPressure(pressure: BackPressure): void {
    this.outputGroup.remove(this.output)
    this.queue = 'read'
    this.pressure = pressure
    this.pool.limitSendQueue?.(this.socket)
  }

  /** Queues a message that was just read: `deliver` is called in order, when back pressure allows. */
  enqueue(bytes: number, deliver: () => void): void {
    if (this.pressure === undefined) return void deliver()
    this.requests.push({ bytes, deliver })
    this.requestBytes += bytes
  }

  /** Flushes pending output, then closes. The handler is not called again. */
  close(): void {
    if (this.closed) return
    this.flush()
    this.closed = true
    this.socket.resume()
    this.outbox.afterAll(() => this.socket.destroySoon())
    const cancel = this.pool.pump.scheduler.afterUnref(LINGER_MS, () => this.socket.destroy())
    this.socket.once('close', cancel)
  }

  /** Closes at once. The handler is not called again. */
  abandon(): void {
    this.closed = true
    this.release()
    this.socket.destroy()
  }

  /** Flushes pending output, and releases the open socket for use by another link. The handler is not called again. */
  protected detach(): Socket {
    this.flush()
    this.closed = true
    this.release()
    return this.socket
  }

  protected failLink(reason: string, isTooLarge = false): void {
    if (this.closed) return
    this.abandon()
    this.handler.linkLost(reason, isTooLarge)
  }

  protected scheduleFlush(): void {
    // Flush large output before the next request is read, so that back pressure already counts it as unsent bytes.
    while (this.outCount < this.out.length) this.outBytes += this.out[this.outCount++]?.length ?? 0
    if (!this.isPeerMonitor && this.outBytes >= BULK_BYTES_MIN) this.pool.pump.add('event', this.flush)
    if (this.flushScheduled || this.closed) return
    this.flushScheduled = true
    // Within one event, replies to clients are flushed before messages to peer monitors, which no client waits for.
    queueMicrotask(this.isPeerMonitor ? () => queueMicrotask(this.flush) : this.flush)
  }

  /** Schedules a delayed flush, so that non-urgent data can be sent together with the next write. */
  protected scheduleLateFlush(): void {
    this.cancelLateFlush ??= this.pool.pump.scheduler.after(COALESCE_DELAY_MS, this.flush)
  }

  private receive(chunk: Buffer): void {
    if (this.closed) return
    this.lastReceivedMs = this.pool.pump.awakeMs()
    this.push(chunk)
    if (this.pressure?.isClient === true) this.pauseFor(this.pressure.throttle?.(chunk.length) ?? 0)
    if (!this.isPeerMonitor && this.undeliveredBytes > UNREAD_BYTES_MAX) {
      this.socket.pause()
      this.pool.input.add(this.input, chunk.length)
    }
    this.scheduleRead()
  }

  private scheduleRead(): void {
    if (this.isPeerMonitor) this.readAll()
    else this.pool.pump.add(this.queue, this.readNext)
  }

  private readAll(): void {
    while (!this.closed && this.readOne());
    if (!this.closed) this.handler.chunkDone?.()
    this.awaitBytes()
  }

  private readonly readNext = (): void => {
    const { requests } = this
    let frameBudget = this.pressure === undefined ? 1 : READ_AHEAD_MAX - requests.length
    while (frameBudget > 0 && !this.closed && this.readOne()) frameBudget--
    if (this.closed) return
    if (requests.length + this.pendingBytes > 0 && this.isBlocked()) return void this.retryRead()
    const request = requests.shift()
    this.requestBytes -= request?.bytes ?? 0
    request?.deliver()
    if (request !== undefined || frameBudget === 0) {
      this.pool.input.remove(this.input)
      if (requests.length + this.pendingBytes > 0) this.scheduleRead()
      else this.awaitBytes()
    } else if (this.mayBufferMore()) this.awaitBytes()
    else this.retryRead()
  }

  /** Whether so much output is unsent, by this socket or by all of its kind, that the monitor should produce no more for it. */
  get isCongested(): boolean {
    const { pressure, pool } = this
    if (pressure === undefined) return false
    if (this.outbox.unsentBytes > UNSENT_PAUSE_FRACTION * pool.limits.unsentBytesMax) return true
    return (pressure.isClient || pressure.isOsd) && this.outputGroup.isFullFor(this.output)
  }

  private isBlocked(): boolean {
    return this.isCongested || this.pressure?.mustWait() === true
  }

  /**
   * Whether this socket may buffer more of an incomplete frame. The socket with the most buffered input always may: if all sockets were
   * paused, no frame would complete and free its memory.
   */
  private mayBufferMore(): boolean {
    const { input } = this.pool
    if (!input.isFullFor(this.input) || input.largest === this.input) return true
    return this.pendingBytes <= SMALL_FRAME_BYTES || this.pressure?.isClient !== true
  }

  private retryRead(): void {
    if (this.endCause !== undefined) this.failLink(this.endCause)
    else this.pool.pump.retry('pausedRead', this.readNext)
  }

  private awaitBytes(): void {
    if (this.endCause !== undefined) this.failLink(this.endCause)
    else if (!this.isThrottled) this.socket.resume()
  }

  private pauseFor(ms: number): void {
    if (ms === 0) return
    this.isThrottled = true
    this.socket.pause()
    this.pool.pump.scheduler.afterUnref(ms, () => {
      this.isThrottled = false
      this.scheduleRead()
    })
  }

  private release(): void {
    this.pool.input.remove(this.input)
    this.outputGroup.remove(this.output)
    this.outbox.drop()
  }

  private readonly flush = (): void => {
    this.flushScheduled = false
    this.cancelLateFlush?.()
    this.cancelLateFlush = undefined
    if (this.closed || this.out.length === 0) return
    const out = this.out
    this.out = []
    this.outBytes = this.outCount = 0
    if (this.endCause !== undefined) return
    const { memoryBytes } = this.outbox
    this.outbox.send(out)
    const { unsentBytes } = this.outbox
    if (this.isPeerMonitor || unsentBytes === 0) return
    // A large frame that is shared with other sockets costs this socket only one chunk of memory.
    const addedBytes =
      Math.max(0, this.outbox.memoryBytes - memoryBytes) + Math.min(unsentBytes, this.pool.limits.chunkBytes)
    if (unsentBytes > this.pool.limits.unsentBytesMax) this.failLink(`too many unsent bytes: ${unsentBytes}`)
    else this.outputGroup.add(this.output, addedBytes)
  }
}

const IPV4_MAPPED = '::ffff:'

const socketAddr = ({ remoteAddress, remotePort }: Socket, type: AddrType): EntityAddr => {
  if (remoteAddress === undefined || remotePort === undefined) return BLANK_ADDR
  const isIpv4Mapped = remoteAddress.startsWith(IPV4_MAPPED) && remoteAddress.includes('.')
  const ip = isIpv4Mapped ? remoteAddress.slice(IPV4_MAPPED.length) : remoteAddress
  // A link-local IPv6 address carries its interface after a percent sign.
  return entityAddr(type, ip.split('%', 1)[0] ?? ip, remotePort)
}
