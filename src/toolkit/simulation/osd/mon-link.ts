/**
 * The part of a simulated daemon or client that talks to the monitors, as Ceph's MonClient does: it tries three monitors at a
 * time, keeps the first that authenticates it, and hunts again when that connection is lost.
 *
 * Each link has its own messenger, because an OSD sends its id and addresses to the monitor when it connects.
 * Source: ceph src/mon/MonClient.cc, with the defaults of src/common/options.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes, randomInt } from 'node:crypto'
import { append } from '#base/append.ts'
import { invariant, expectDefined } from '#base/assert.ts'
import { unshare } from '#base/unshared.ts'
import type { SecretLookup } from '#ceph/auth/cephx/authorizer.ts'
import { authorizerClient, entityClient, observed } from '#ceph/auth/cephx/client.ts'
import { decodeResponseHeader } from '#ceph/auth/cephx/protocol.ts'
import type { ServiceTicket } from '#ceph/auth/cephx/service-ticket.ts'
import { type AuthClient, CON_MODE } from '#ceph/auth/contract.ts'
import { readSealedBlob, USAGE } from '#ceph/auth/crypto.ts'
import type { CryptoKey } from '#ceph/auth/crypto-key.ts'
import { decodeRotatingSecrets } from '#ceph/auth/rotating-secrets.ts'
import { decodeFrom, Reader } from '#ceph/codec/reader.ts'
import { BLANK_ADDR, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE, type EntityName } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { addSeconds, compareUtime, UTIME_ZERO, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { decodeMonMap, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { ConnectionId, NetError, NetEvent } from '#ceph/message/connection.ts'
import { encodeMessage, type Message } from '#ceph/message/message.ts'
import { Messenger } from '#io/net/messenger.ts'
import { awakeMs, now } from '#io/os/clock.ts'
import { fastestGcm } from '#io/os/openssl-gcm.ts'
import { afterIdle } from './idle-timer.ts'
import { queueLogin } from './login-queue.ts'
import { decodeShared } from './shared-maps.ts'
import { Subscriptions } from './subscriptions.ts'

interface Credentials {
  readonly entityName: EntityName
  readonly key: CryptoKey
  /** Bits of ENTITY_TYPE: the services for which tickets are requested. */
  readonly services: number
}

interface LinkOptions {
  readonly credentials: Credentials
  readonly monitors: readonly EntityAddrvec[]
  /** The daemon's id and addresses; a client has neither. */
  readonly self?: { readonly num: bigint; readonly addrs: EntityAddrvec }
  /** Whether the link listens at `self.addrs`, on a port that the system chooses, before it logs in. */
  readonly listens?: boolean
  readonly features?: bigint
  /** For tests that record what is sent: connections use crc mode instead of secure mode. */
  readonly usesCrcMode?: boolean
}

interface LinkCallbacks {
  /** Called when a new session with a monitor is open. Messages that were sent in the previous session may be lost. */
  readonly opened: () => void
  readonly received: (message: Message) => void
  /** With `listens`: called with the bound addresses, or with the bind error. */
  readonly bound?: (addrs: E.Either<NetError, EntityAddrvec>) => void
  /** Called for messenger events that do not concern the session with a monitor. */
  readonly otherEvent?: (event: NetEvent) => void
}

interface Attempt {
  readonly addrs: EntityAddrvec
  connection: ConnectionId
  retries: number
  timer: NodeJS.Timeout | undefined
}

interface Command {
  readonly commandJson: string
  readonly done: (code: number) => void
}

const HUNT_PARALLEL = 3
const HUNT_MS = 3000
const HUNT_BACKOFF = 1.5
const HUNT_MULTIPLIER_MAX = 10
const TICK_MS = 1000
const PING_MS = 10_000
const PING_TIMEOUT_MS = 30_000
/** The first delay before reconnecting to a monitor; it then doubles. Source: ceph ms_initial_backoff, ProtocolV2::_fault. */
const BACKOFF_MS = 200
/** Disables the messenger's keepalive, idle and ready timers; `tick` does these checks. */
const NEVER_MS = 2 ** 30
/** The request for the rotating keys, with which a service verifies tickets. Source: ceph CephxClientHandler::build_rotating_request. */
const ROTATING_KEYS_REQUEST = Buffer.from([0x00, 0x04])
const CEPHX = 2
/** The link logs in again for new tickets after this fraction of their shortest validity. Ceph's MonClient needs no new session. */
const RENEW_FRACTION = 0.25
const ENTROPY_BYTES = 32

export class MonLink {
  readonly subscriptions = new Subscriptions()
  readonly messenger: Messenger
  fsid = ''
  globalId = 0n
  private readonly options: LinkOptions
  private readonly host: LinkCallbacks
  private attempts: Attempt[] = []
  private readonly triedRanks = new Set<number>()
  private active: ConnectionId | undefined
  private queuedMessages: Message[] = []
  private readonly commands = new Map<bigint, Command>()
  private monmap: MonMap | undefined
  private lastTid = 0n
  private tickets: ReadonlyMap<number, ServiceTicket> = new Map()
  /** When the link logs in again, for new tickets and rotating keys. */
  private renewAt = UTIME_ZERO
  private rotatingReply: Buffer | undefined
  private needsRotatingKeys: boolean
  private huntMultiplier = 1
  private wasConnected = false
  private lastPingMs = 0
  private cancelTick = (): void => undefined
  private releaseLoginSlot = (): void => undefined
  private isClosed = false

  constructor(options: LinkOptions, host: LinkCallbacks) {
    this.options = options
    this.host = host
    this.needsRotatingKeys = options.credentials.entityName.type !== ENTITY_TYPE.client
    this.messenger = new Messenger({
      entityType: options.credentials.entityName.type,
      num: options.self?.num ?? -1n,
      addrs: options.self?.addrs ?? [BLANK_ADDR],
      featuresSupported: options.features ?? FEATURES_16,
      featuresRequired: () => 0n,
      clock: { awakeMs, now },
      random: { bytes: randomBytes },
      log: { debug: () => undefined, info: () => undefined, warn: () => undefined },
      authClientFor: ({ type }) => (type === ENTITY_TYPE.mon ? this.authClient() : this.authorizer(type)),
      onEvent: (event) => this.onEvent(event),
      gcm: fastestGcm(),
      limits: { keepaliveMs: NEVER_MS, idleTimeoutMs: NEVER_MS, readyTimeoutMs: NEVER_MS },
    })
    this.subscriptions.want('monmap', 0n, false)
    this.subscriptions.want('config', 0n, false)
    if (options.listens === true) void this.listen()
    else this.reopen()
  }

  private async listen(): Promise<void> {
    const bound = await this.messenger.bind(
      expectDefined(this.messenger.addrs[0], 'an address to listen at'),
    )()
    if (this.isClosed) return this.messenger.shutdown()()
    this.host.bound?.(E.map(() => this.messenger.addrs)(bound))
    if (E.isRight(bound)) this.reopen()
  }

  /** Looks up, by key id, the rotating key that seals the tickets of this daemon's service. */
  readonly secretOf: SecretLookup = (_service, id) => {
    const r = new Reader(this.rotatingReply ?? Buffer.alloc(0))
    decodeResponseHeader(r)
    const keys = readSealedBlob(r, this.options.credentials.key, USAGE.rotatingSecrets, decodeRotatingSecrets)
    return E.fromNullable(`the unknown key ${id}`)(
      E.isRight(keys) ? keys.right.secrets.get(id)?.key : undefined,
    )
  }

  get isConnected(): boolean {
    return this.active !== undefined
  }

  /** Sends a message once; it is not resent if the session is lost. */
  send(message: Message, tid = 0n): void {
    if (this.isClosed) return
    if (this.active === undefined) this.queuedMessages.push(message)
    else this.messenger.send(this.active, encodeMessage(message, { tid }))
  }

  /** Sends the new subscriptions to the monitor, if there are any. */
  renewSubscriptions(): void {
    const what = this.subscriptions.renew()
    if (what !== undefined) this.send({ _tag: 'MMonSubscribe', what, hostname: 'simulated' })
  }

  /** Sends a JSON command, and resends it in every new session until it gets a reply. Resolves to the reply's code. */
  command(commandJson: string): Promise<number> {
    return new Promise((done) => {
      const tid = ++this.lastTid
      this.commands.set(tid, { commandJson, done })
      if (this.active !== undefined) this.sendCommand(tid, commandJson)
    })
  }

  /** Stops like a killed process: nothing more is sent. */
  kill(): void {
    this.isClosed = true
    this.cancelTick()
    this.releaseLoginSlot()
    this.abandonAttempts()
    void this.messenger.shutdown()()
  }

  private sendCommand(tid: bigint, commandJson: string): void {
    const command = { version: 0n, fsid: this.fsid, cmd: [commandJson], data: Buffer.alloc(0) }
    this.send({ _tag: 'MMonCommand', ...command }, tid)
  }

  private abandonAttempts(keep?: Attempt): void {
    for (const attempt of this.attempts) {
      clearTimeout(attempt.timer)
      if (attempt !== keep) this.messenger.close(attempt.connection, 'another monitor is used')
    }
    this.attempts = []
  }

  // Source: ceph MonClient::_reopen_session, _start_hunting, _add_conns.
  private reopen(): void {
    if (this.active !== undefined) this.messenger.close(this.active, 'the session is opened again')
    this.active = undefined
    this.abandonAttempts()
    if (this.wasConnected)
      this.huntMultiplier = Math.min(this.huntMultiplier * HUNT_BACKOFF, HUNT_MULTIPLIER_MAX)
    this.queuedMessages = []
    this.subscriptions.reload()
    this.renewSubscriptions()
    this.releaseLoginSlot()
    this.releaseLoginSlot = queueLogin(() => this.hunt())
  }

  private hunt(): void {
    for (const rank of this.nextRanks()) {
      const addrs = this.options.monitors[rank] ?? []
      const attempt: Attempt = { addrs, connection: 0, retries: 0, timer: undefined }
      this.attempts.push(attempt)
      this.dial(attempt)
    }
    this.scheduleTick()
  }

  private nextRanks(): readonly number[] {
    const { monitors } = this.options
    if (this.triedRanks.size === monitors.length) this.triedRanks.clear()
    const untriedRanks = [...monitors.keys()].filter((rank) => !this.triedRanks.has(rank))
    const chosen: number[] = []
    while (untriedRanks.length > 0 && chosen.length < HUNT_PARALLEL)
      append(chosen, untriedRanks.splice(randomInt(untriedRanks.length), 1))
    for (const rank of chosen) this.triedRanks.add(rank)
    return chosen
  }

  private currentAttempt: Attempt | undefined

  private dial(attempt: Attempt): void {
    this.currentAttempt = attempt
    const peer = { type: ENTITY_TYPE.mon, addrs: attempt.addrs, lossy: true }
    attempt.connection = this.messenger.connectTo(peer)
    this.messenger.send(attempt.connection, encodeMessage({ _tag: 'MMonGetMap' }, { tid: 0n }))
  }

  /** Creates the cephx client for the current connection attempt. The messenger calls this while it connects. */
  private authClient(): AuthClient {
    const attempt = this.currentAttempt
    const { entityName, key, services } = this.options.credentials
    const { globalId } = this
    const oldTicket = this.tickets.get(ENTITY_TYPE.auth)
    const credentials = { entityName, key, globalId, oldTicket, wantedServices: services }
    const modes = this.options.usesCrcMode === true ? [CON_MODE.crc] : [CON_MODE.secure, CON_MODE.crc]
    return observed(entityClient(credentials, modes, randomBytes(ENTROPY_BYTES)), (secrets) => {
      if (attempt === undefined) return
      this.globalId = secrets.globalId
      this.tickets = secrets.tickets ?? new Map()
      this.onAuthenticated(attempt)
    })
  }

  private authorizer(service: number): AuthClient | undefined {
    const ticket = this.tickets.get(service)
    return (
      ticket &&
      authorizerClient(ticket, this.globalId, [CON_MODE.crc, CON_MODE.secure], randomBytes(ENTROPY_BYTES))
    )
  }

  /** Keeps the first monitor that authenticates this link. Source: ceph MonClient::handle_auth_done, _finish_hunting. */
  private onAuthenticated(attempt: Attempt): void {
    if (!this.attempts.includes(attempt)) return
    this.abandonAttempts(attempt)
    this.active = attempt.connection
    this.releaseLoginSlot()
    this.scheduleTick()
    this.wasConnected = true
    this.huntMultiplier = Math.max(1, this.huntMultiplier / HUNT_BACKOFF)
    this.lastPingMs = awakeMs()
    const seconds = Math.min(...[...this.tickets.values()].map(({ validity }) => validity.sec))
    this.renewAt = addSeconds(utimeOfMs(now()), seconds * RENEW_FRACTION)
    const { queuedMessages } = this
    this.queuedMessages = []
    for (const message of queuedMessages) this.send(message)
    for (const [tid, { commandJson }] of this.commands) this.sendCommand(tid, commandJson)
    this.requestRotatingKeys()
  }

  private requestRotatingKeys(): void {
    if (!this.needsRotatingKeys) return
    this.send({ _tag: 'MAuth', version: 0n, protocol: CEPHX, payload: ROTATING_KEYS_REQUEST, monmapEpoch: 0 })
  }

  private onEvent(event: NetEvent): void {
    if (this.isClosed) return
    if (!('connection' in event) || event.connection !== this.active) this.host.otherEvent?.(event)
    if (!('connection' in event)) return
    if (event._tag === 'ConnectionClosed') {
      if (event.connection === this.active) this.reopen()
      else this.retry(event.connection)
    } else if (event.connection !== this.active) return
    else if (event._tag === 'ConnectionReady') this.host.opened()
    else if (event._tag === 'MessageReceived') {
      const message = decodeShared(event.message)
      invariant(E.isRight(message), `a message of type ${event.message.type} cannot be decoded`)
      this.receive(message.right, event.message.tid)
    }
  }

  /** Reconnects to an unreachable monitor with exponential backoff, until the hunt succeeds or is restarted. */
  private retry(connection: ConnectionId): void {
    const attempt = this.attempts.find((each) => each.connection === connection)
    if (attempt === undefined) return
    attempt.timer = setTimeout(() => this.dial(attempt), BACKOFF_MS * 2 ** attempt.retries++)
  }

  private receive(message: Message, tid: bigint): void {
    if (message._tag === 'MMonCommandAck') {
      const command = this.commands.get(tid)
      this.commands.delete(tid)
      command?.done(message.result)
      return
    }
    if (message._tag === 'MAuthReply') {
      this.needsRotatingKeys = false
      this.rotatingReply = unshare(message.payload)
    }
    if (message._tag === 'MMonMap') {
      const monmap = decodeFrom(decodeMonMap, message.monmapBytes)
      invariant(E.isRight(monmap), 'the monmap cannot be decoded')
      const { epoch, ranks } = monmap.right
      // The same epoch with fewer monitors is a redirect; see monitor/client/request/forwarded-sender.ts.
      if (epoch === this.monmap?.epoch && ranks.length < this.monmap.ranks.length) {
        this.reopen()
        return
      }
      this.monmap = monmap.right
      this.fsid = monmap.right.fsid
      this.subscriptions.got('monmap', BigInt(epoch))
    }
    this.host.received(message)
  }

  // Source: ceph MonClient::tick, schedule_tick.
  private scheduleTick(): void {
    this.cancelTick()
    const runTick = (): void => {
      this.tick()
      if (this.isConnected) this.scheduleTick()
    }
    if (this.isConnected) {
      const timer = setTimeout(runTick, TICK_MS)
      this.cancelTick = () => clearTimeout(timer)
    } else this.cancelTick = afterIdle(HUNT_MS * this.huntMultiplier, runTick)
  }

  private tick(): void {
    const { active } = this
    const isRenewalDue = compareUtime(utimeOfMs(now()), this.renewAt) >= 0
    if (isRenewalDue) this.needsRotatingKeys = this.options.credentials.entityName.type !== ENTITY_TYPE.client
    // Renewal is due and there is no session, so the ticket may have expired, as after a suspend: request a new global id.
    if (isRenewalDue && active === undefined) [this.globalId, this.tickets] = [0n, new Map()]
    if (isRenewalDue || active === undefined) {
      this.reopen()
      return
    }
    this.requestRotatingKeys()
    if (awakeMs() - this.lastPingMs < PING_MS) return
    this.lastPingMs = awakeMs()
    this.messenger.keepalive(active)
    const lastReceivedMs = this.messenger.lastReceivedMs(active)
    if (lastReceivedMs !== undefined && awakeMs() - lastReceivedMs > PING_TIMEOUT_MS) this.reopen()
    else this.huntMultiplier = Math.max(1, this.huntMultiplier / HUNT_BACKOFF)
  }
}
