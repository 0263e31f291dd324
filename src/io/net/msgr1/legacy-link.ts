/** One accepted msgr v1 socket. */
import * as E from 'fp-ts/lib/Either.js'
import type { ReadyFrame } from '../ready-frame.ts'
import type { Socket } from '../system.ts'
import { accept, serverBanner, type AcceptState, type LegacyPeer, type LegacyServer } from './accept.ts'
import { describeStreamError } from './stream-error.ts'
import { type UnitHandler, UnitLink, type UnitLinkOptions } from './unit-link.ts'
import { UPGRADE } from './upgrade.ts'

/** Handles the link until the peer has logged in. */
export interface LoginHandler extends UnitHandler {
  readonly opened: (peer: LegacyPeer) => void
  readonly refused: (reason: string) => void
  /** The peer has requested msgr v2. */
  readonly upgraded: (socket: Socket) => void
}

interface LegacyLinkOptions extends UnitLinkOptions<LoginHandler> {
  readonly server: Omit<LegacyServer, 'peerAddr'>
}

export class LegacyLink extends UnitLink {
  private readonly server: LegacyServer
  private readonly login: LoginHandler
  private accepting: AcceptState = { phase: 'BANNER' }

  constructor(socket: Socket, options: LegacyLinkOptions) {
    super(socket, options)
    this.login = options.handler
    this.server = { ...options.server, peerAddr: this.peerAddr }
    // Each side sends its banner without waiting; Ceph's clients learn their own address from ours before they continue.
    this.write(serverBanner(this.server))
  }

  override send(frame: ReadyFrame): void {
    // The Linux kernel client treats an unsolicited keepalive as an error.
    if (frame._tag !== 'KEEPALIVE2') super.send(frame)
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
}
