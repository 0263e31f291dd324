/**
 * What one socket has yet to send, in order. Small frames go to the socket at once and together. A large one, and all that
 * follows it, waits here for its turn (bulk-turns.ts) and for room in the socket.
 */
import type { Socket } from 'node:net'
import type { BulkSender, BulkTurns } from './bulk-turns.ts'
import { type Bulk, BULK_BYTES_MIN, type Outgoing, PlainBulk } from './outgoing.ts'

/** Up to this many bytes, buffers are joined and written as one. */
const COALESCE_BYTES_MAX = 16 * 1024

/** A large part, and the small ones that follow it. */
interface Waiting {
  readonly bulk: Bulk
  readonly after: Buffer[]
}

export class Outbox implements BulkSender {
  /** Does not wait for turns: the peer is a monitor. */
  isUrgent = false
  private readonly socket: Socket
  private readonly turns: BulkTurns
  private waiting: Waiting[] = []
  private waitingBytes = 0
  /** Of these, the bytes of small parts. */
  private smallBytes = 0
  private whenEmpty: (() => void) | undefined

  constructor(socket: Socket, turns: BulkTurns) {
    this.socket = socket
    this.turns = turns
  }

  /** Bytes that the operating system has not accepted yet. */
  get unsentBytes(): number {
    return this.socket.writableLength + this.waitingBytes
  }

  /** The memory that these take. */
  get heldBytes(): number {
    const own = this.socket.writableLength + this.smallBytes
    return this.waiting.reduce((sum, { bulk }) => sum + this.turns.shareOf(bulk.sources), own)
  }

  send(parts: readonly Outgoing[]): void {
    const wasIdle = this.waiting.length === 0
    const first: Buffer[] = []
    for (const part of parts) {
      const last = this.waiting.at(-1)
      if (!Buffer.isBuffer(part)) this.queue(part)
      else if (part.length >= BULK_BYTES_MIN) this.queue(new PlainBulk(part))
      else if (last === undefined) first.push(part)
      else {
        last.after.push(part)
        this.smallBytes += part.length
        this.waitingBytes += part.length
      }
    }
    this.write(first)
    if (wasIdle && this.waiting.length > 0) this.resume(false)
  }

  /** Calls `then` when the socket has been given everything. */
  afterAll(then: () => void): void {
    if (this.waiting.length === 0) then()
    else this.whenEmpty = then
  }

  /** The socket is closed. */
  drop(): void {
    for (const { bulk } of this.waiting) {
      bulk.drop()
      this.turns.use(bulk.sources, -1)
    }
    this.waiting = []
    this.waitingBytes = 0
    this.smallBytes = 0
    this.turns.leave(this)
  }

  takeTurn(bytesMax: number): number {
    let sent = 0
    for (let [next] = this.waiting; next !== undefined; [next] = this.waiting) {
      if (sent >= bytesMax) {
        this.turns.ask(this, true)
        return sent
      }
      const before = this.waitingBytes
      const isTaken = this.writePiece(next)
      sent += before - this.waitingBytes
      if (!isTaken) return sent
    }
    this.turns.leave(this)
    this.whenEmpty?.()
    return sent
  }

  private queue(bulk: Bulk): void {
    this.waiting.push({ bulk, after: [] })
    this.waitingBytes += bulk.length
    this.turns.use(bulk.sources, 1)
  }

  private resume(hasBegun: boolean): void {
    if (this.isUrgent) this.takeTurn(Infinity)
    else this.turns.ask(this, hasBegun)
  }

  /** False when the socket is full; sending continues when it has room again. */
  private writePiece({ bulk, after }: Waiting): boolean {
    if (bulk.length === 0) {
      const bytes = this.write(after)
      this.waitingBytes -= bytes
      this.smallBytes -= bytes
      this.waiting.shift()
      this.turns.use(bulk.sources, -1)
      return true
    }
    const room = this.turns.takeRoom()
    const piece = bulk.take(room)
    this.waitingBytes -= piece.length
    let isFull = false
    // Node.js calls this in a later tick, also when the system has taken all bytes at once.
    this.socket.write(piece, (error) => {
      if (!isFull || (error ?? undefined) !== undefined || this.socket.destroyed) return
      this.turns.returnRoom(room)
      this.resume(true)
    })
    // A socket that has failed is dropped when it reports its end.
    isFull = this.socket.writableLength > 0 || !this.socket.writable
    if (!isFull) this.turns.returnRoom(room)
    else if (!this.isUrgent) this.turns.block(this)
    return !isFull
  }

  private write(buffers: readonly Buffer[]): number {
    const [first] = buffers
    if (first === undefined) return 0
    const bytes = buffers.reduce((sum, { length }) => sum + length, 0)
    if (buffers.length === 1) this.socket.write(first)
    else if (bytes <= COALESCE_BYTES_MAX) this.socket.write(Buffer.concat(buffers, bytes))
    else {
      this.socket.cork()
      for (const buffer of buffers) this.socket.write(buffer)
      this.socket.uncork()
    }
    return bytes
  }
}
