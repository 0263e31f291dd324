/** One socket, read and written as msgr v1 frames, which are called units here (see unit.ts). A subclass runs its side of the handshake. */
import * as E from 'fp-ts/lib/Either.js'
import type { EntityNumber } from '#ceph/codec/type/entity-name.ts'
import { ByteQueue } from '../byte-queue.ts'
import { FRAME_BYTES_MAX_BEFORE_READY, MON_FRAME_BYTES_MAX } from '../limit.ts'
import type { ReadyFrame } from '../ready-frame.ts'
import { SocketLink, type ChunkHandler, type LinkOptions } from '../socket-link.ts'
import type { Socket } from '../system.ts'
import { describeStreamError } from './stream-error.ts'
import { createUnitReader, writeUnit, type Unit } from './unit.ts'

export interface UnitHandler extends ChunkHandler {
  readonly frameReceived: (frame: Unit) => void
}

export interface UnitLinkOptions<Handler extends UnitHandler> extends LinkOptions<Handler> {
  /** Returns our entity name, for the `src` field of message headers. */
  readonly src: () => EntityNumber
}

export abstract class UnitLink extends SocketLink<UnitHandler> {
  /** The connection mode, which is logged when the connection is established. */
  readonly negotiated = { mode: 'legacy' } as const
  protected readonly bytes = new ByteQueue()
  private readonly src: () => EntityNumber
  private readonly nextUnit: ReturnType<typeof createUnitReader>
  private messageBytesMax = FRAME_BYTES_MAX_BEFORE_READY
  private skippedBytesMax = 0

  constructor(socket: Socket, options: UnitLinkOptions<UnitHandler>) {
    super(socket, 'legacy', options)
    this.src = options.src
    this.nextUnit = createUnitReader(options.optionalCrcs)
  }

  /**
   * Hands the link to its connection. Messages up to `messageBytesMax` are now accepted. A larger message is skipped, unless it
   * also exceeds MON_FRAME_BYTES_MAX, in which case the link fails.
   */
  handOver(handler: UnitHandler, messageBytesMax: number): void {
    this.handler = handler
    this.messageBytesMax = messageBytesMax
    this.skippedBytesMax = MON_FRAME_BYTES_MAX
  }

  send(frame: ReadyFrame): void {
    if (this.isClosed) return
    writeUnit(frame, this.src(), this.out)
    this.scheduleFlush()
  }

  protected write(bytes: Buffer): void {
    this.out.push(bytes)
    this.scheduleFlush()
  }

  protected push(chunk: Buffer): void {
    this.bytes.push(chunk)
  }

  protected get pendingBytes(): number {
    return this.bytes.length
  }

  protected readUnit(): boolean {
    const unit = this.nextUnit(this.bytes, this.messageBytesMax, this.skippedBytesMax)
    if (E.isLeft(unit)) this.failLink(describeStreamError(unit.left), unit.left._tag === 'MessageTooLarge')
    if (E.isLeft(unit) || unit.right === undefined) return false
    this.handler.frameReceived(unit.right)
    return true
  }
}
