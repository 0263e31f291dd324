/**
 * One handshake on one socket: runs the effects of the handshake machine and feeds the replies back. On success `host.adopt`
 * hands the socket to a connection; on failure `host.failed` is called.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import {
  type AuthClient,
  type AuthFailure,
  type AuthIdentity,
  type AuthReply,
  CON_MODE,
} from '#ceph/auth/contract.ts'
import type { EntityAddr } from '#ceph/codec/type/entity-addr.ts'
import type { ConnectionId } from '#ceph/message/connection.ts'
import type { Link, LinkHandler } from './link.ts'
import { MSGR2_FEATURE_REVISION_1, type Banner } from './msgr2/banner.ts'
import type { Frame } from './msgr2/frame.ts'
import {
  authRepliedEvent,
  toHandshakeEvent,
  type HandshakeEvent,
  type SessionFrame,
} from './msgr2/handshake-event.ts'
import { handshake } from './msgr2/handshake-machine.ts'
import type { HandshakeEffect, HandshakeInput } from './msgr2/handshake-setup.ts'
import { peerRefusalOf } from './peer-refusal.ts'
import type { Cancel, Scheduler } from './system.ts'

type EffectOfType<Type extends HandshakeEffect['type']> = Extract<HandshakeEffect, { readonly type: Type }>

export interface AttemptHost {
  /** Server side: the peer has sent a valid banner or frame. */
  readonly progressed: (attempt: HandshakeAttempt) => void
  /** Server side: the peer requests authentication; the host replies with `Attempt.authReply`. */
  readonly askAuth: (attempt: HandshakeAttempt, params: EffectOfType<'AskAuth'>['params']) => void
  readonly askAuthMore: (attempt: HandshakeAttempt, payload: Buffer) => void
  /** Client side: the peer has reported our address as it sees it. */
  readonly learnAddr: (addr: EntityAddr) => void
  /** Client side: returns the event that opens or resumes the session. */
  readonly openSession: (attempt: HandshakeAttempt) => HandshakeEvent
  readonly validateSession: (
    attempt: HandshakeAttempt,
    frame: SessionFrame,
    peerType: number,
  ) => HandshakeEvent
  readonly adopt: (attempt: HandshakeAttempt) => void
  readonly failed: (attempt: HandshakeAttempt, reason: string) => void
}

export class HandshakeAttempt implements LinkHandler {
  readonly id: ConnectionId
  readonly link: Link
  /** Server side: the peer's authenticated identity, after AUTH_DONE. */
  identity: AuthIdentity | undefined
  /** Server side: the runtime was asked to authenticate the peer, and must be notified when the attempt ends. */
  isAuthRequested = false
  /** Server side: hands the socket to its connection, once the session is accepted. */
  handOverSocket: (() => void) | undefined
  private readonly host: AttemptHost
  private readonly side: HandshakeInput['side']
  private snapshot
  private authClient: AuthClient | undefined
  private readonly events: HandshakeEvent[] = []
  private running = false
  private readonly cancelTimeout: Cancel
  private isFinished = false
  private lastFrame: Frame | undefined

  constructor(options: {
    readonly id: ConnectionId
    readonly input: (peerAddr: EntityAddr) => HandshakeInput
    readonly authClient: AuthClient | undefined
    readonly host: AttemptHost
    readonly scheduler: Scheduler
    readonly timeoutMs: number
    readonly timedOut?: () => void
    readonly makeLink: (handler: LinkHandler) => Link
  }) {
    this.id = options.id
    this.host = options.host
    this.authClient = options.authClient
    this.link = options.makeLink(this)
    const input = options.input(this.link.peerAddr)
    this.side = input.side
    this.cancelTimeout = options.scheduler.after(options.timeoutMs, () => {
      options.timedOut?.()
      this.feed({ type: 'HandshakeTimeout' })
    })
    const [snapshot, effects] = handshake.initial(input)
    this.snapshot = snapshot
    this.runAll(effects)
  }

  /** Delivers the runtime's reply to `askAuth` or `askAuthMore`. */
  authReply(reply: AuthReply): void {
    if (reply._tag === 'AuthDone') this.identity = reply.identity
    this.feed(authRepliedEvent(reply))
  }

  /** Client side, after a failure: why the peer does not admit this process, if the failure shows that. */
  refusalOf(reason: string): string | undefined {
    return peerRefusalOf({ request: this.authClient?.request, lastFrame: this.lastFrame }, reason)
  }

  /** Ends the attempt without notifying the host. */
  abandon(): void {
    this.end()
    this.link.abandon()
  }

  bannerReceived(banner: Banner): void {
    this.host.progressed(this)
    this.feed({ type: 'BannerReceived', banner })
  }

  frameReceived(frame: Frame): void {
    this.host.progressed(this)
    this.lastFrame = frame
    this.feed(toHandshakeEvent(frame))
  }

  linkLost(reason: string): void {
    this.fail(reason)
  }

  private feed(event: HandshakeEvent): void {
    this.events.push(event)
    if (this.running) return
    this.running = true
    for (let next = this.events.shift(); next !== undefined && !this.isFinished; next = this.events.shift()) {
      const [snapshot, effects] = handshake.next(this.snapshot, next)
      this.snapshot = snapshot
      this.runAll(effects)
    }
    this.running = false
  }

  private runAll(effects: readonly HandshakeEffect[]): void {
    for (const effect of effects) this.run(effect)
  }

  private run(effect: HandshakeEffect): void {
    const { host, link } = this
    switch (effect.type) {
      case 'SendBanner':
        return void link.sendBanner()
      case 'UseBanner':
        return void link.useRevision(
          (effect.params.banner.supported & MSGR2_FEATURE_REVISION_1) !== 0n ? 1 : 0,
        )
      case 'SendFrame':
        return void link.send(effect.params.frame)
      case 'LearnAddr':
        return void host.learnAddr(effect.params.addr)
      case 'AskAuth':
        this.isAuthRequested = true
        return void host.askAuth(this, effect.params)
      case 'AskAuthMore':
        return void host.askAuthMore(this, effect.params.payload)
      case 'UseFallbackAuth':
        this.authClient = this.authClient?.fallback
        return undefined
      case 'ContinueAuth':
        return void this.feed(this.continueAuth(effect.params.payload))
      case 'FinishAuth':
        return void this.feed(this.finishAuth(effect.params))
      case 'UseSecret':
        if (effect.params.mode === CON_MODE.secure) link.useSecret(effect.params.secret, this.side)
        return undefined
      case 'Sign':
        return void this.feed({ type: 'Signed', ...link.sign(effect.params.sessionKey) })
      case 'OpenSession':
        return void this.feed(host.openSession(this))
      case 'ValidateSession':
        return void this.feed(host.validateSession(this, effect.params.frame, effect.params.peerType))
      case 'AdoptSession':
        this.end()
        return void host.adopt(this)
      case 'Close':
        return void this.fail(effect.params.reason)
    }
  }

  private continueAuth(payload: Buffer): HandshakeEvent {
    const reply = expectDefined(this.authClient, 'an authenticating client').more(payload)
    if (E.isLeft(reply)) return { type: 'AuthFailed', reason: describeAuthFailure(reply.left) }
    this.authClient = reply.right.next
    return { type: 'AuthContinued', payload: reply.right.payload }
  }

  private finishAuth(done: EffectOfType<'FinishAuth'>['params']): HandshakeEvent {
    const reply = expectDefined(this.authClient, 'an authenticating client').done(done)
    return E.isLeft(reply)
      ? { type: 'AuthFailed', reason: describeAuthFailure(reply.left) }
      : { type: 'AuthFinished', mode: done.mode, secrets: reply.right }
  }

  private end(): void {
    this.isFinished = true
    this.cancelTimeout()
  }

  private fail(reason: string): void {
    if (this.isFinished) return
    this.end()
    // Closing still flushes the frames already written, which carry the reason to the peer: AUTH_BAD_METHOD, WAIT.
    this.link.close()
    this.host.failed(this, reason)
  }
}

const describeAuthFailure = (failure: AuthFailure): string =>
  failure._tag === 'AuthRefused'
    ? `authentication refused: result ${failure.result}, method ${failure.method}`
    : `authentication failed: ${failure.what}`
