/** One connection to a monitor, as a client or daemon of a given release. It repeats no request. */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes } from 'node:crypto'
import type { EntityCredentials } from '#ceph/auth/cephx/client.ts'
import { CON_MODE } from '#ceph/auth/contract.ts'
import type { CryptoKey } from '#ceph/auth/crypto-key.ts'
import { BLANK_ADDR, type EntityAddrvec, withNonce } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE, type EntityName } from '#ceph/codec/type/entity-name.ts'
import type { ConnectionId, NetEvent } from '#ceph/message/connection.ts'
import { decodeMessage, encodeMessage, type Message } from '#ceph/message/message.ts'
import { Messenger } from '#io/net/messenger.ts'
import { rememberingTicket } from '../harness/remembering-ticket.ts'

export interface Identity {
  readonly entityName: EntityName
  readonly key: CryptoKey
  readonly features: bigint
  /** The number and addresses of a daemon. */
  readonly daemon?: { readonly num: bigint; readonly addrs: EntityAddrvec } | undefined
}

export interface Reply {
  readonly code: number
  readonly text: string
  readonly data: Buffer
  /** Of a pool operation: the osdmap for which librados waits before it returns. */
  readonly epoch?: number
}

/** The code of a request whose connection was closed, or that timed out. */
export const NO_REPLY = -9999
export const NOTHING: Buffer = Buffer.alloc(0)
/** In `arrivals`, the reply to any request. */
export const REPLY = 'a reply'
const TIMEOUT_MS = 30_000

const figures = (...values: readonly unknown[]): Reply => ({
  code: 0,
  text: '',
  data: Buffer.from(values.join(' ')),
})

const replyOf = (m: Message): Reply | undefined => {
  if (m._tag === 'MMonCommandAck' || m._tag === 'MCommandReply')
    return { code: m.result, text: m.text, data: m.data }
  if (m._tag === 'MPoolOpReply')
    return { code: m.code, text: '', data: m.response ?? NOTHING, epoch: m.epoch }
  if (m._tag === 'MStatfsReply') return figures(m.kb, m.kbUsed, m.kbAvail, m.objectCount)
  if (m._tag !== 'MGetPoolStatsReply') return undefined
  return figures(m.perPool, ...[...m.poolStats].flatMap(([name, bytes]) => [name, bytes.toString('hex')]))
}

export class Session {
  isClosed = false
  /** Gets each message that is not a reply to `ask`. */
  onMessage: ((message: Message) => void) | undefined
  /** The kinds of the messages that have come, in order. */
  readonly arrivals: string[] = []
  readonly monitor: EntityAddrvec
  readonly identity: Identity
  /** After the login, those with which a further session reclaims the global id. */
  credentials: EntityCredentials
  private readonly messenger: Messenger
  private readonly connection: ConnectionId
  private tid = 0n
  private readonly waiting = new Map<bigint, (reply: Reply) => void>()

  constructor(monitor: EntityAddrvec, identity: Identity, credentials?: EntityCredentials) {
    const { entityName, key, features, daemon } = identity
    this.monitor = monitor
    this.identity = identity
    this.credentials = credentials ?? {
      entityName,
      key,
      globalId: 0n,
      oldTicket: undefined,
      wantedServices: ENTITY_TYPE.auth,
    }
    this.messenger = new Messenger({
      entityType: entityName.type,
      num: daemon?.num ?? -1n,
      addrs: daemon?.addrs ?? [withNonce(BLANK_ADDR, randomBytes(4).readUInt32LE())],
      featuresSupported: features,
      featuresRequired: () => 0n,
      clock: { awakeMs: () => performance.now(), now: Date.now },
      random: { bytes: randomBytes },
      log: { debug: () => undefined, info: () => undefined, warn: () => undefined },
      authClientFor: () =>
        rememberingTicket(
          this.credentials,
          CON_MODE.crc,
          randomBytes(32),
          (next) => (this.credentials = next),
        ),
      onEvent: (event) => this.onEvent(event),
    })
    this.connection = this.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: monitor, lossy: true })
  }

  send(message: Message): void {
    this.messenger.send(this.connection, encodeMessage(message, { tid: ++this.tid }))
  }

  /** Sends a command or a request of librados-step.ts. */
  ask(message: Message): Promise<Reply> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve({ code: NO_REPLY, text: 'timeout', data: NOTHING }), TIMEOUT_MS)
      this.send(message)
      const { tid } = this
      this.waiting.set(tid, (reply) => {
        clearTimeout(timer)
        this.waiting.delete(tid)
        resolve(reply)
      })
    })
  }

  async close(): Promise<void> {
    this.isClosed = true
    await this.messenger.shutdown()()
  }

  private onEvent(event: NetEvent): void {
    if (event._tag === 'ConnectionClosed') {
      this.isClosed = true
      for (const finish of this.waiting.values())
        finish({ code: NO_REPLY, text: event.reason, data: NOTHING })
    }
    if (event._tag !== 'MessageReceived') return
    const finish = this.waiting.get(event.message.tid)
    const decoded = decodeMessage(event.message)
    if (E.isLeft(decoded)) throw new Error(`a message of type ${event.message.type} cannot be decoded`)
    const reply = replyOf(decoded.right)
    const { right: message } = decoded
    this.arrivals.push(reply ? REPLY : message._tag === 'MKVData' ? `kv:${message.prefix}` : message._tag)
    if (reply === undefined) this.onMessage?.(decoded.right)
    else finish?.(reply)
  }
}
