/** A client or daemon of a simulated cluster: the production messenger, with a key of cephx. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import type { EntityCredentials } from '#ceph/auth/cephx/client.ts'
import { type AuthClient, CON_MODE } from '#ceph/auth/contract.ts'
import type { CryptoKey } from '#ceph/auth/crypto-key.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE, type EntityName } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import type { ConnectionId, NetEvent } from '#ceph/message/connection.ts'
import { decodeMessage, encodeMessage, type Message } from '#ceph/message/message.ts'
import { Messenger } from '#io/net/messenger.ts'
import { rememberingTicket } from '#tools/harness/remembering-ticket.ts'
import { SimulatedMachine } from '#tools/harness/simulated/simulated-machine.ts'
import type { Monitor, MonitorEnvironment } from './monitor.ts'
import { CLIENT_MACHINE } from './network.ts'
import { Process } from './process.ts'

export type Fields = Readonly<Record<string, unknown>>
export type CommandReply = Extract<Message, { _tag: 'MMonCommandAck' }>

const NO_BYTES: Buffer = Buffer.alloc(0)

/** A connection with one monitor. */
export class Session {
  readonly mon: Monitor
  /** Why the connection was closed; undefined while it is open. */
  closed: string | undefined
  /** Whether the monitor has authenticated the client. */
  isReady = false
  /** Replies by the number of their request. */
  readonly replies = new Map<bigint, Message[]>()
  /** Messages without such a number: maps. */
  readonly pushed: Message[] = []
  /** If set, it gets all messages in their order, and they are not kept. */
  onMessage: ((message: Message, tid: bigint) => void) | undefined
  private readonly client: Client
  readonly connection: ConnectionId

  constructor(client: Client, mon: Monitor, connection: ConnectionId) {
    this.client = client
    this.mon = mon
    this.connection = connection
  }

  /** Returns the number of the request. One that is sent again keeps its number. */
  send(message: Message, tid = this.client.newTid()): bigint {
    this.client.messenger.send(this.connection, encodeMessage(message, { tid }))
    return tid
  }

  /** `data` is the input of `-i`. */
  command(fields: Fields, tid?: bigint, data = NO_BYTES): bigint {
    const { fsid } = this.mon.state.config
    return this.send({ _tag: 'MMonCommand', version: 0n, fsid, cmd: [JSON.stringify(fields)], data }, tid)
  }

  /** As `ceph tell`. */
  tell(prefix: string): bigint {
    const { fsid } = this.mon.state.config
    return this.send({ _tag: 'MCommand', fsid, cmd: [JSON.stringify({ prefix })], data: NO_BYTES })
  }

  setKey(key: string, val: string, tid?: bigint): bigint {
    return this.command({ prefix: 'config-key set', key, val }, tid)
  }

  getKey(key: string, tid?: bigint): bigint {
    return this.command({ prefix: 'config-key get', key }, tid)
  }

  subscribe(what: string, start: bigint): void {
    this.send(
      { _tag: 'MMonSubscribe', what: new Map([[what, { start, onetime: false }]]), hostname: 'h' },
      0n,
    )
  }

  /** The reply to a command that was sent once. */
  replyTo(tid: bigint): CommandReply | undefined {
    const [reply, ...more] = this.replies.get(tid) ?? []
    assert.equal(more.length, 0, 'a request was answered more than once')
    return reply?._tag === 'MMonCommandAck' ? reply : undefined
  }

  close(): void {
    this.closed ??= 'the client has left'
    this.client.messenger.close(this.connection, this.closed)
  }
}

/** A process on the clients' machine, with its messenger. */
export const clientMachine = (
  { loop, network, random }: MonitorEnvironment,
  entityName: EntityName,
  nonce: number,
  authClientFor: () => AuthClient | undefined,
  onEvent: (event: NetEvent) => void,
): { readonly process: Process; readonly messenger: Messenger } => {
  const process = new Process(loop, new SimulatedMachine(CLIENT_MACHINE, 1, loop.now))
  const ignore = (): void => undefined
  const messenger = new Messenger({
    entityType: entityName.type,
    num: entityName.type === ENTITY_TYPE.osd ? BigInt(entityName.id) : -1n,
    addrs: [entityAddr('any', '127.0.0.9', 0, nonce)],
    featuresSupported: FEATURES_16,
    featuresRequired: () => 0n,
    clock: process.clock,
    scheduler: process.scheduler,
    network: network.of(process, CLIENT_MACHINE),
    random,
    log: { debug: ignore, info: ignore, warn: ignore },
    authClientFor,
    onEvent,
  })
  return { process, messenger }
}

export class Client {
  readonly messenger: Messenger
  readonly process: Process
  private readonly around: MonitorEnvironment
  private readonly sessions = new Map<ConnectionId, Session>()
  private readonly latest = new Map<Monitor, Session>()
  private credentials: EntityCredentials
  private tid = 0n

  constructor(around: MonitorEnvironment, entityName: EntityName, key: CryptoKey, nonce: number) {
    const { process, messenger } = clientMachine(
      around,
      entityName,
      nonce,
      () => this.login(),
      (event) => this.receive(event),
    )
    this.around = around
    this.process = process
    this.messenger = messenger
    this.credentials = {
      entityName,
      key,
      globalId: 0n,
      oldTicket: undefined,
      wantedServices: ENTITY_TYPE.auth,
    }
  }

  newTid(): bigint {
    return ++this.tid
  }

  /** A new connection; messages may be sent on it at once. */
  connect(mon: Monitor): Session {
    const connection = this.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.addrs })
    const session = new Session(this, mon, connection)
    this.sessions.set(connection, session)
    this.latest.set(mon, session)
    return session
  }

  /** The last connection with this monitor, or a new one if that is closed. */
  at(mon: Monitor): Session {
    const session = this.latest.get(mon)
    return session !== undefined && session.closed === undefined ? session : this.connect(mon)
  }

  closeAll(): void {
    for (const session of this.sessions.values()) session.close()
  }

  /** As librados does, it reclaims its global id with the ticket of its last login. */
  private login(): AuthClient {
    const remember = (next: EntityCredentials): unknown => (this.credentials = next)
    return rememberingTicket(this.credentials, CON_MODE.secure, this.around.random.bytes(32), remember)
  }

  private receive(event: NetEvent): void {
    const session = 'connection' in event ? this.sessions.get(event.connection) : undefined
    if (session === undefined) return
    if (event._tag === 'ConnectionReady') session.isReady = true
    if (event._tag === 'ConnectionClosed') {
      session.closed ??= event.reason
      this.sessions.delete(event.connection)
      // A ticket may be refused after a jump of the clock. The program is then started again.
      if (event.reason.includes('auth'))
        this.credentials = { ...this.credentials, globalId: 0n, oldTicket: undefined }
    }
    if (event._tag !== 'MessageReceived') return
    const { tid, type } = event.message
    const message = decodeMessage(event.message)
    if (E.isLeft(message))
      this.around.loop.fail(new Error(`a client cannot decode a message of type ${type}`))
    else if (session.onMessage !== undefined) session.onMessage(message.right, tid)
    else if (tid === 0n) session.pushed.push(message.right)
    else session.replies.set(tid, [...(session.replies.get(tid) ?? []), message.right])
  }
}
