/**
 * A client's session with the quorum: it connects to one monitor, and fails over to the next when the connection is lost or
 * times out. Unanswered requests are resent with the same tid, so that the monitors can detect duplicates; see
 * monitor/request/once.ts.
 *
 * Limits: At most REQUESTS_MAX requests wait for a reply. They are sent in order, IN_FLIGHT_BYTES_MAX at a time.
 */
import * as E from 'fp-ts/lib/Either.js'
import type * as TE from 'fp-ts/lib/TaskEither.js'
import { expectDefined } from '../base/assert.ts'
import { createClientMessenger, type MonTarget } from '../client/mon-client.ts'
import { ENTITY_TYPE } from '../codec/type/entity-name.ts'
import { decodeMessage, encodeMessage, type Message } from '../message/message.ts'
import type { RawMessage } from '../message/raw.ts'
import type { ConnectionId, NetEvent } from '../net/contract.ts'
import { UNSENT_BYTES_MAX } from '../net/limit.ts'
import type { Messenger } from '../net/messenger.ts'
import { messageBytes } from '../net/msgr2/session.ts'
import { awakeMs } from '../node/os/clock.ts'

interface Request<A> {
  readonly message: (tid: bigint) => Message
  /** Extracts the reply from `message`; undefined if it is not the reply. `tidMatches`: whether `message` has the request's tid. */
  readonly replyOf: (message: Message, tidMatches: boolean) => A | undefined
  readonly timeoutMs: number
}

interface PendingRequest {
  readonly raw: RawMessage
  /** Completes the request with `message`; returns false when the message is not its reply. */
  readonly tryComplete: (message: Message, tid: bigint) => boolean
  readonly fail: (why: string) => void
}

interface MonSessionCallbacks {
  /** The first messages to each monitor, such as the client's subscriptions. */
  readonly initialMessages: () => readonly Message[]
  /** Called with each message that is not the reply to a request. */
  readonly onMessage: (message: Message) => void
}

const REQUESTS_MAX = 10_000
/** The limit on request bytes in flight; a larger request is sent alone. This is enough to fill several proposals of the leader. */
export const IN_FLIGHT_BYTES_MAX = 16 * 1024 * 1024
/** The maximum size of a request. A larger request could exceed the limit on unsent bytes, at which the messenger closes the connection. */
export const REQUEST_BYTES_MAX = UNSENT_BYTES_MAX - IN_FLIGHT_BYTES_MAX
/** If a monitor does not complete the handshake within this time, it may be hung, so the next monitor is tried. */
const READY_TIMEOUT_MS = 2000
const KEEPALIVE_MS = 1000
const SILENCE_TIMEOUT_MS = 3000
/**
 * The reconnect backoff, which is needed because monitors accept no clients until there is a quorum. The delay is REDIAL_FRACTION
 * of the time since the connection was lost, clamped to these limits, so that it prolongs an outage only slightly.
 */
const REDIAL_MS_MIN = 20
const REDIAL_MS_MAX = 1000
const REDIAL_FRACTION = 0.1

export class MonSession {
  private readonly targets: readonly MonTarget[]
  private readonly host: MonSessionCallbacks
  private readonly messenger: Messenger
  /** Each request without a reply is in `sent` or `unsent`, keyed by its tid. */
  private sent = new Map<bigint, PendingRequest>()
  private unsent = new Map<bigint, PendingRequest>()
  private sentBytes = 0
  private readonly heartbeat: NodeJS.Timeout
  private redial: NodeJS.Timeout | undefined
  /** When the last established connection to a monitor was lost. */
  private lostAtMs = awakeMs()
  private isReady = false
  private connection: ConnectionId = 0
  private dialCount = 0
  private lastTid = 0n
  private lastError = 'no monitor has replied'
  private isClosed = false

  /** `targets` must not be empty. */
  constructor(targets: readonly MonTarget[], host: MonSessionCallbacks) {
    this.targets = targets
    this.host = host
    const firstTarget = expectDefined(targets[0], 'a monitor to connect to')
    const limits = { readyTimeoutMs: READY_TIMEOUT_MS }
    this.messenger = createClientMessenger(firstTarget, (event) => this.onEvent(event), limits)
    this.heartbeat = setInterval(() => this.checkLiveness(), KEEPALIVE_MS).unref()
    this.dial()
  }

  /** Sends a request and waits for its reply. Errors: the reason why no reply arrived. */
  request<A>({ message, replyOf, timeoutMs }: Request<A>): TE.TaskEither<string, A> {
    return () =>
      new Promise((resolve) => {
        if (this.isClosed || this.sent.size + this.unsent.size >= REQUESTS_MAX) {
          resolve(
            E.left(this.isClosed ? 'the client is closed' : `${REQUESTS_MAX} requests are already waiting`),
          )
          return
        }
        const tid = ++this.lastTid
        const raw = encodeMessage(message(tid), { tid })
        const finish = (reply: E.Either<string, A>): void => {
          clearTimeout(timer)
          if (this.sent.delete(tid)) this.sentBytes -= messageBytes(raw)
          else this.unsent.delete(tid)
          resolve(reply)
          this.sendRequests()
        }
        const fail = (why: string): void => finish(E.left(why))
        const timer = setTimeout(
          () => fail(`no reply within ${timeoutMs / 1000} s: ${this.lastError}`),
          timeoutMs,
        )
        const take = (reply: Message, replyTid: bigint): boolean => {
          const result = replyOf(reply, replyTid === tid)
          if (result !== undefined) finish(E.right(result))
          return result !== undefined
        }
        this.unsent.set(tid, { raw, tryComplete: take, fail })
        this.sendRequests()
      })
  }

  /** Sends a message that has no reply; it is lost if the connection is lost. */
  notify(message: Message): void {
    if (!this.isClosed) this.send(message)
  }

  async close(): Promise<void> {
    if (this.isClosed) return
    this.isClosed = true
    clearInterval(this.heartbeat)
    clearTimeout(this.redial)
    for (const { fail } of [...this.sent.values(), ...this.unsent.values()]) fail('the client is closed')
    await this.messenger.shutdown()()
  }

  private send(message: Message): void {
    this.messenger.send(this.connection, encodeMessage(message, { tid: 0n }))
  }

  private sendRequests(): void {
    for (const [tid, request] of this.unsent) {
      const bytes = this.sentBytes + messageBytes(request.raw)
      if (this.isClosed || (bytes > IN_FLIGHT_BYTES_MAX && this.sent.size > 0)) return
      this.unsent.delete(tid)
      this.sent.set(tid, request)
      this.sentBytes = bytes
      this.messenger.send(this.connection, request.raw)
    }
  }

  private dial(): void {
    const { addrs } = expectDefined(this.targets[this.dialCount++ % this.targets.length], 'a monitor')
    this.connection = this.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs })
    for (const message of this.host.initialMessages()) this.send(message)
    this.unsent = new Map([...this.sent, ...this.unsent])
    this.sent = new Map()
    this.sentBytes = 0
    this.sendRequests()
  }

  private checkLiveness(): void {
    const lastReceivedMs = this.messenger.lastReceivedMs(this.connection)
    if (lastReceivedMs === undefined) return
    if (awakeMs() - lastReceivedMs > SILENCE_TIMEOUT_MS)
      this.messenger.close(this.connection, 'the monitor is silent')
    else this.messenger.keepalive(this.connection)
  }

  private onEvent(event: NetEvent): void {
    if (this.isClosed || !('connection' in event) || event.connection !== this.connection) return
    if (event._tag === 'ConnectionClosed') {
      this.lastError = event.reason
      if (this.isReady) this.lostAtMs = awakeMs()
      this.isReady = false
      const delayMs = Math.min(
        Math.max((awakeMs() - this.lostAtMs) * REDIAL_FRACTION, REDIAL_MS_MIN),
        REDIAL_MS_MAX,
      )
      this.redial = setTimeout(() => this.dial(), delayMs)
    } else if (event._tag === 'ConnectionReady') {
      this.isReady = true
      this.lastError = 'the monitor is connected, but has not replied'
    } else if (event._tag === 'MessageReceived') this.receive(event)
  }

  private receive({ message: raw }: Extract<NetEvent, { _tag: 'MessageReceived' }>): void {
    const decoded = decodeMessage(raw)
    if (E.isLeft(decoded)) {
      this.messenger.close(this.connection, `a message of type ${raw.type} cannot be decoded`)
      return
    }
    const message = decoded.right
    // The reply to MMonGetMap has no tid, so it goes to the oldest request: MMonGetMap is a client's first request.
    const request = this.sent.get(raw.tid) ?? this.sent.values().next().value
    if (request?.tryComplete(message, raw.tid) === true) return
    if (message._tag === 'MMonMap' && raw.tid !== 0n) {
      // This monmap is a redirect, which requires the request to be sent again; see monitor/request/forwarded-sender.ts.
      const redirectedRequest = this.sent.get(raw.tid)
      if (redirectedRequest !== undefined) this.messenger.send(this.connection, redirectedRequest.raw)
    } else this.host.onMessage(message)
  }
}
