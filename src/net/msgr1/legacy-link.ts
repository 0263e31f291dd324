/** One accepted socket, read and written as msgr v1 frames, which are called units here (see unit.ts). */
import * as E from 'fp-ts/lib/Either.js'
import type { EntityNumber } from '../../codec/type/entity-name.ts'
import { ByteQueue } from '../byte-queue.ts'
import { FRAME_BYTES_MAX_BEFORE_READY, MON_FRAME_BYTES_MAX } from '../limit.ts'
import { accept, serverBanner, type AcceptState, type LegacyPeer, type LegacyServer } from './accept.ts'
import { describeStreamError } from './stream-error.ts'
import { createUnitReader, writeUnit, type Unit } from './unit.ts'
import { UPGRADE } from './upgrade.ts'
import type { ReadyFrame } from '../ready-frame.ts'
import { SocketLink, type ChunkHandler, type LinkOptions } from '../socket-link.ts'
import type { Socket } from '../system.ts'

interface LegacyHandler extends ChunkHandler {
  readonly frameReceived: (frame: Unit) => void
}

/** Handles the link until the peer has logged in. */
export interface LoginHandler extends LegacyHandler {
  readonly opened: (peer: LegacyPeer) => void
  readonly refused: (reason: string) => void
  /** The peer has requested msgr v2. */
  readonly upgraded: (socket: Socket) => void
}

interface LegacyLinkOptions extends LinkOptions<LoginHandler> {
  readonly server: Omit<LegacyServer, 'peerAddr'>
  /** Returns our entity name, for the `src` field of message headers. */
  readonly src: () => EntityNumber
}

export class LegacyLink extends SocketLink<LegacyHandler> {
  /** The connection mode, which is logged when the connection is established. */
  readonly negotiated = { mode: 'legacy' }
  private readonly bytes = new ByteQueue()
  private readonly server: LegacyServer
  private readonly login: LoginHandler
  private readonly src: () => EntityNumber
  private accepting: AcceptState = { phase: 'BANNER' }
  private readonly nextUnit: ReturnType<typeof createUnitReader>
  private messageBytesMax = FRAME_BYTES_MAX_BEFORE_READY
  private skippedBytesMax = 0

  constructor(socket: Socket, options: LegacyLinkOptions) {
    super(socket, 'legacy', options)
    this.login = options.handler
    this.src = options.src
    this.nextUnit = createUnitReader(options.optionalCrcs)
    this.server = { ...options.server, peerAddr: this.peerAddr }
    // Each side sends its banner without waiting; Ceph's clients learn their own address from ours before they continue.
    this.write(serverBanner(this.server))
  }

  /**
   * Hands the link to `handler` after the login. Messages up to `messageBytesMax` are now accepted. A larger message is skipped, unless it
   * also exceeds MON_FRAME_BYTES_MAX, in which case the link fails.
   */
  handOver(handler: LegacyHandler, messageBytesMax: number): void {
    this.handler = handler
    this.messageBytesMax = messageBytesMax
    this.skippedBytesMax = MON_FRAME_BYTES_MAX
  }

  send(frame: ReadyFrame): void {
    // The Linux kernel client treats an unsolicited keepalive as an error.
    if (this.isClosed || frame._tag === 'KEEPALIVE2') return
    writeUnit(frame, this.src(), this.out)
    this.scheduleFlush()
  }

  private write(bytes: Buffer): void {
    this.out.push(bytes)
    this.scheduleFlush()
  }

  protected push(chunk: Buffer): void {
    this.bytes.push(chunk)
  }

  protected get pendingBytes(): number {
    return this.bytes.length
  }

  protected readOne(): boolean {
    return this.accepting.phase === 'OPEN' ? this.readUnit() : this.continueAccept()
  }

  private continueAccept(): boolean {
    const { length } = this.bytes
    const mayBeUpgrade = this.accepting.phase === 'BANNER' && length > 0 && length <= UPGRADE.length
    if (mayBeUpgrade && this.bytes.peek(length).equals(UPGRADE.subarray(0, length))) {
      if (length === UPGRADE.length && !this.hasEnded) this.login.upgraded(this.detach())
      return false
    }
    const progress = accept(this.accepting, this.bytes, this.server)
    if (E.isLeft(progress)) this.failLink(describeStreamError(progress.left))
    if (E.isLeft(progress) || progress.right === undefined) return false
    const { next, reply } = progress.right
    this.accepting = next
    if (reply !== undefined) this.write(reply)
    if (next.phase === 'OPEN') this.login.opened(next.peer)
    if (next.phase === 'REFUSED') this.login.refused(next.reason)
    return true
  }

  private readUnit(): boolean {
    const unit = this.nextUnit(this.bytes, this.messageBytesMax, this.skippedBytesMax)
    if (E.isLeft(unit)) this.failLink(describeStreamError(unit.left), unit.left._tag === 'MessageTooLarge')
    if (E.isLeft(unit) || unit.right === undefined) return false
    this.handler.frameReceived(unit.right)
    return true
  }
}
