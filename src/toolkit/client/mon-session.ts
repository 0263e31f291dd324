/**
 * A client's session with the quorum, for the command line, the library and the vault. When its link (mon-link.ts) has found another
 * monitor, unanswered requests are resent with the same tid and global id, so that the monitors can detect duplicates; see monitor/client/request/once.ts.
 *
 * Limits: At most REQUESTS_MAX requests wait for a reply. They are sent in order, IN_FLIGHT_BYTES_MAX at a time.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { encodeMessage, type Message } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { UNSENT_BYTES_MAX } from '#io/net/limit.ts'
import { messageBytes } from '#io/net/msgr2/session.ts'
import type { CommandJson } from '#service/command/command-argv.ts'
import { parseSignature, prefixOf } from '#service/command/command-signature.ts'
import { TIMER_MS_MAX } from './link-options.ts'
import { type Endpoint, type LinkHost, MonLink } from './mon-link.ts'
import type { MonTarget } from './mon-target.ts'

export interface MonReply {
  /** 0 or a negative errno. */
  readonly code: number
  readonly text: string
  readonly data: Buffer
}

interface PendingRequest {
  readonly raw: RawMessage
  /** Completes the request, if `message` is its reply. */
  readonly receive: (message: Message) => void
  readonly fail: (why: string) => void
}

interface SessionOptions {
  /** Whether the first login fails as soon as every monitor has refused the connection or the key. */
  readonly failsFast?: boolean
  /** The first messages to each monitor, such as the client's subscriptions. */
  readonly initialMessages?: () => readonly Message[]
  /** Called with each message that is not the reply to a request. */
  readonly onMessage?: (message: Message) => void
}

export const REQUESTS_MAX = 10_000
/** The limit on request bytes in flight; a larger request is sent alone. This is enough to fill several proposals of the leader. */
export const IN_FLIGHT_BYTES_MAX = 16 * 1024 * 1024
/** The maximum size of a request. A larger request could exceed the limit on unsent bytes, at which the messenger closes the connection. */
export const REQUEST_BYTES_MAX = UNSENT_BYTES_MAX - IN_FLIGHT_BYTES_MAX
const NO_BYTES = Buffer.alloc(0)
const CLOSED = 'the client is closed'

/** Ceph's monitors refuse a whole number without a fraction for a parameter of type CephFloat. Source: ceph src/common/cmdparse.h cmd_getval. */
const commandText = (command: CommandJson, described: readonly { readonly signature: string }[]): string => {
  const prefix = String(command['prefix'])
  const floats = described
    .filter(({ signature }) => signature.startsWith(prefix) && prefixOf(signature) === prefix)
    .flatMap(({ signature }) => parseSignature(signature).parameters)
    .flatMap((parameter) => (parameter.get('type') === 'CephFloat' ? (parameter.get('name') ?? []) : []))
  return floats.reduce(
    (json, name) => json.replace(new RegExp(`"${RegExp.escape(name)}":-?\\d+(?=[,}])`), '$&.0'),
    JSON.stringify(command),
  )
}

export class MonSession {
  /** The outcome of the first login, which commands must wait for. Errors: why no monitor has accepted the client. */
  readonly opened: Promise<E.Either<string, void>>
  private readonly target: MonTarget
  private readonly options: SessionOptions
  private readonly link: MonLink
  private settleOpened: (outcome: E.Either<string, void>) => void = () => undefined
  private loginMonmap: MonMap | undefined
  /** Each request without a reply is in `sent` or `unsent`, keyed by its tid. */
  private readonly sent = new Map<bigint, PendingRequest>()
  private readonly unsent = new Map<bigint, PendingRequest>()
  private sentBytes = 0
  private lastTid = 0n
  private isClosed = false

  constructor(target: MonTarget, options: SessionOptions = {}, endpoint?: Endpoint) {
    this.target = target
    this.options = options
    this.opened = new Promise((resolve) => {
      const timer = this.startTimeout(target.loginTimeoutMs, (why) => resolve(E.left(why)))
      this.settleOpened = (outcome) => {
        clearTimeout(timer)
        resolve(outcome)
      }
    })
    const host: LinkHost = {
      onConnected: (monmap) => {
        const what = new Map([['monmap', { start: BigInt(monmap.epoch + 1), onetime: false }]])
        if (target.isPinned !== true)
          this.link.send(encodeMessage({ _tag: 'MMonSubscribe', what, hostname: '' }, { tid: 0n }))
        this.resume(monmap)
      },
      onLost: (why) => {
        if (target.isPinned === true) void this.close(why)
      },
      onIdentityLost: (why) => {
        const text = `the connection was lost, and the request may have been executed; the client cannot repeat it under its earlier global id: ${why}`
        for (const { fail } of [...this.sent.values()]) fail(text)
      },
      onRefused: () => {
        if (options.failsFast === true || target.whyNoKey !== undefined)
          this.settleOpened(E.left(this.link.problem))
        if (target.endsWithCluster === true) void this.close(this.link.problem)
      },
      onMessage: (message, tid) => this.receive(message, tid),
      bytesInFlight: () => this.sentBytes,
    }
    this.link = new MonLink(target, host, endpoint)
    this.link.open()
  }

  /** The monmap at the time of the last login. */
  get monmap(): MonMap {
    return expectDefined(this.loginMonmap, 'the monmap of an open session')
  }

  /** Sends a command to the quorum, or as an MCommand (`ceph tell`) to the monitor itself. Errors: why no reply arrived. */
  command(
    command: CommandJson,
    data: Buffer = NO_BYTES,
    kind: 'MMonCommand' | 'MCommand' = 'MMonCommand',
    described: readonly { readonly signature: string }[] = [],
  ): Promise<E.Either<string, MonReply>> {
    const json = commandText(command, described)
    const bytes = Buffer.byteLength(json) + data.length
    if (bytes > REQUEST_BYTES_MAX) {
      const text = `command of ${bytes} bytes exceeds ${REQUEST_BYTES_MAX}: send less at once`
      return Promise.resolve(E.right({ code: -ERRNO.EFBIG, text, data: NO_BYTES }))
    }
    const fields = { fsid: this.monmap.fsid, cmd: [json], data }
    return this.request(
      () => (kind === 'MCommand' ? { _tag: kind, ...fields } : { _tag: kind, version: 0n, ...fields }),
      (reply) =>
        reply._tag === 'MMonCommandAck' || reply._tag === 'MCommandReply'
          ? { code: reply.result, text: reply.text, data: reply.data }
          : undefined,
    )
  }

  /** Sends a request, and waits until `replyOf` accepts a message with its tid. Errors: why no reply arrived. */
  request<A>(
    message: (tid: bigint) => Message,
    replyOf: (message: Message) => A | undefined,
  ): Promise<E.Either<string, A>> {
    if (this.isClosed) return Promise.resolve(E.left(CLOSED))
    if (this.sent.size + this.unsent.size >= REQUESTS_MAX)
      return Promise.resolve(E.left(`${REQUESTS_MAX} requests are already waiting`))
    return new Promise((resolve) => {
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
      const timer = this.startTimeout(this.target.replyTimeoutMs, fail)
      const receive = (reply: Message): void => {
        const result = replyOf(reply)
        if (result !== undefined) finish(E.right(result))
      }
      this.unsent.set(tid, { raw, receive, fail })
      this.sendRequests()
    })
  }

  /** Sends a message that has no reply; it is lost if the connection is lost. */
  notify(message: Message): void {
    this.link.send(encodeMessage(message, { tid: 0n }))
  }

  async close(why = CLOSED): Promise<void> {
    if (this.isClosed) return
    this.isClosed = true
    this.settleOpened(E.left(why))
    for (const { fail } of [...this.sent.values(), ...this.unsent.values()]) fail(why)
    await this.link.close()
  }

  private startTimeout(ms: number, fail: (why: string) => void): NodeJS.Timeout {
    return setTimeout(
      () => fail(`no reply within ${ms / 1000} s: ${this.link.problem}`),
      Math.min(ms, TIMER_MS_MAX),
    )
  }

  private sendRequests(): void {
    for (const [tid, request] of this.unsent) {
      const bytes = this.sentBytes + messageBytes(request.raw)
      if (this.isClosed || (bytes > IN_FLIGHT_BYTES_MAX && this.sent.size > 0)) return
      this.unsent.delete(tid)
      this.sent.set(tid, request)
      this.sentBytes = bytes
      this.link.send(request.raw)
    }
  }

  private resume(monmap: MonMap): void {
    this.loginMonmap = monmap
    for (const message of this.options.initialMessages?.() ?? []) this.notify(message)
    for (const { raw } of this.sent.values()) this.link.send(raw)
    this.settleOpened(E.right(undefined))
  }

  private receive(message: Message, tid: bigint): void {
    // The reply to MMonGetVersion names its request in a field. Source: ceph src/mon/MonClient.cc handle_get_version_reply.
    const named = message._tag === 'MMonGetVersionReply' ? message.handle : tid
    // Ceph's reply to MPing names none. Source: ceph src/mon/Monitor.cc handle_ping.
    const request = this.sent.get(message._tag === 'MPing' ? this.lastTid : named)
    if (message._tag === 'MMonMap' && tid !== 0n) {
      // This monmap is a redirect, which requires the request to be sent again; see monitor/client/request/forwarded-sender.ts.
      if (request !== undefined) this.link.send(request.raw)
    } else if (request === undefined) this.options.onMessage?.(message)
    else request.receive(message)
  }
}

/** Logs in, runs `use`, and closes the session. Errors: those of `use`, or why no monitor has accepted the client. */
export const withSession = async <A>(
  target: MonTarget,
  use: (session: MonSession) => Promise<E.Either<string, A>>,
  endpoint?: Endpoint,
): Promise<E.Either<string, A>> => {
  const session = new MonSession(target, { failsFast: true }, endpoint)
  try {
    const opened = await session.opened
    return E.isLeft(opened) ? opened : await use(session)
  } finally {
    await session.close()
  }
}
