/** One socket, read and written as msgr v2 frames. */
import * as E from 'fp-ts/lib/Either.js'
import { ADDR_TYPE } from '#ceph/codec/type/entity-addr.ts'
import { SERVER_BANNER_BYTES, UPGRADE } from './msgr1/upgrade.ts'
import { OUR_BANNER, type Banner } from './msgr2/banner.ts'
import type { Frame } from './msgr2/frame.ts'
import { describeFrameError } from './msgr2/frame-error.ts'
import { FrameReader } from './msgr2/frame-reader.ts'
import { FrameWriter } from './msgr2/frame-writer.ts'
import { type Gcm, NODE_GCM } from './msgr2/gcm.ts'
import type { Side } from './msgr2/handshake-setup.ts'
import { streamKeys, transcriptSignature } from './msgr2/secure.ts'
import type { Revision } from './msgr2/wire-frame.ts'
import { SocketLink, type ChunkHandler, type LinkOptions } from './socket-link.ts'
import type { Socket } from './system.ts'

export interface LinkHandler extends ChunkHandler {
  readonly bannerReceived: (banner: Banner) => void
  readonly frameReceived: (frame: Frame) => void
}

export class Link extends SocketLink<LinkHandler> {
  private readonly reader: FrameReader
  private readonly writer = new FrameWriter()
  private revision: Revision = 1
  private bannerSeen = false
  private isSecure = false
  private readonly gcm: Gcm
  /** We have dialled a v1 port; see msgr1/upgrade.ts. */
  private readonly isUpgrade: boolean
  private bytesToSkip: number

  constructor(socket: Socket, options: LinkOptions<LinkHandler> & { readonly gcm?: Gcm }) {
    super(socket, 'msgr2', options)
    this.gcm = options.gcm ?? NODE_GCM
    this.isUpgrade = options.peerAddr?.type === ADDR_TYPE.legacy
    this.bytesToSkip = this.isUpgrade ? SERVER_BANNER_BYTES : 0
    this.reader = new FrameReader(options.optionalCrcs?.data)
  }

  /** Hands the established connection to `handler`, and starts accepting messages. */
  handOver(handler: LinkHandler, frameBytesMax: number): void {
    this.handler = handler
    this.reader.acceptMessages(frameBytesMax)
  }

  sendBanner(): void {
    if (this.isUpgrade && !this.bannerSeen) this.out.push(UPGRADE)
    else this.writer.writeBanner(OUR_BANNER, this.out)
    this.scheduleFlush()
  }

  send(frame: Frame, canWait = false): void {
    if (this.isClosed) return
    const written = this.writer.write(frame, this.out)
    if (E.isLeft(written)) this.failLink(describeFrameError(written.left))
    if (canWait) this.scheduleLateFlush()
    else this.scheduleFlush()
  }

  useRevision(revision: Revision): void {
    this.revision = revision
    this.reader.useRevision(revision)
    this.writer.useRevision(revision)
  }

  /** Computes the signature to send and the signature to expect, over the bytes received and sent so far. */
  sign(sessionKey: Buffer | undefined): { readonly own: Buffer; readonly expected: Buffer } {
    const own = transcriptSignature(sessionKey, this.reader.transcript())
    const expected = transcriptSignature(sessionKey, this.writer.transcript())
    this.reader.endTranscript()
    this.writer.endTranscript()
    return { own, expected }
  }

  /** The negotiated mode and revision, for the log. */
  get negotiated(): { readonly mode: 'crc' | 'secure'; readonly revision: Revision } {
    return { mode: this.isSecure ? 'secure' : 'crc', revision: this.revision }
  }

  useSecret(secret: Buffer, side: Side): void {
    this.isSecure = true
    const { rx, tx } = streamKeys(secret, side)
    this.reader.useKey(rx, this.revision, this.gcm)
    this.writer.useKey(tx, this.revision, this.gcm)
  }

  protected push(chunk: Buffer): void {
    const skippedBytes = Math.min(this.bytesToSkip, chunk.length)
    this.bytesToSkip -= skippedBytes
    if (skippedBytes < chunk.length)
      this.reader.push(skippedBytes === 0 ? chunk : chunk.subarray(skippedBytes))
  }

  protected get pendingBytes(): number {
    return this.reader.pendingBytes
  }

  protected readOne(): boolean {
    if (!this.bannerSeen) {
      const banner = this.reader.banner()
      if (E.isLeft(banner)) this.failLink(describeFrameError(banner.left))
      if (E.isLeft(banner) || banner.right === undefined) return false
      this.bannerSeen = true
      if (this.isUpgrade) this.sendBanner()
      this.handler.bannerReceived(banner.right)
      return true
    }
    const frame = this.reader.next()
    if (E.isLeft(frame)) this.failLink(describeFrameError(frame.left), frame.left._tag === 'FrameTooLarge')
    if (E.isLeft(frame) || frame.right === undefined) return false
    this.handler.frameReceived(frame.right)
    return true
  }
}
