/**
 * The part of a simulated daemon or client that talks to the monitors, as Ceph's MonClient does: it keeps its global id and its
 * subscriptions across connections, and renews its tickets and rotating keys. toolkit/client/mon-link.ts hunts for a monitor.
 *
 * Each session has its own messenger, because an OSD sends its id and addresses to the monitor when it connects.
 * Source: ceph src/mon/MonClient.cc, with the defaults of src/common/options.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes } from 'node:crypto'
import { invariant, expectDefined } from '#base/assert.ts'
import { unshare } from '#base/unshared.ts'
import type { SecretLookup } from '#ceph/auth/cephx/authorizer.ts'
import { authorizerClient } from '#ceph/auth/cephx/client.ts'
import { decodeResponseHeader } from '#ceph/auth/cephx/protocol.ts'
import { AUTH_METHOD, type AuthClient, CON_MODE } from '#ceph/auth/contract.ts'
import { readSealedBlob, USAGE } from '#ceph/auth/crypto.ts'
import type { CryptoKey } from '#ceph/auth/crypto-key.ts'
import { decodeRotatingSecrets } from '#ceph/auth/rotating-secrets.ts'
import { decodeFrom, Reader } from '#ceph/codec/reader.ts'
import { BLANK_ADDR, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE, type EntityName } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { addSeconds, compareUtime, UTIME_ZERO, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { decodeMonMap, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { NetError, NetEvent } from '#ceph/message/connection.ts'
import { encodeMessage, type Message } from '#ceph/message/message.ts'
import { Messenger } from '#io/net/messenger.ts'
import { awakeMs, now } from '#io/os/clock.ts'
import { fastestGcm } from '#io/os/openssl-gcm.ts'
import { type ClientIdentity, NEW_IDENTITY } from '#toolkit/client/client-messenger.ts'
import { MonLink } from '#toolkit/client/mon-link.ts'
import { monAddressesOf } from '#toolkit/client/mon-target.ts'
import { queueLogin } from './login-queue.ts'
import { decodeShared } from './shared-maps.ts'
import { Subscriptions } from './subscriptions.ts'

interface Credentials {
  readonly entityName: EntityName
  readonly key: CryptoKey
  /** Bits of ENTITY_TYPE: the services for which tickets are requested. */
  readonly services: number
}

interface SessionOptions {
  readonly credentials: Credentials
  readonly monitors: readonly EntityAddrvec[]
  /** The daemon's id and addresses; a client has neither. */
  readonly self?: { readonly num: bigint; readonly addrs: EntityAddrvec }
  /** Whether the daemon listens at `self.addrs`, on a port that the system chooses, before it logs in. */
  readonly listens?: boolean
  readonly features?: bigint
  /** For tests that record what is sent: connections use crc mode instead of secure mode. */
  readonly usesCrcMode?: boolean
}

interface SessionCallbacks {
  /** Called when a new session with a monitor is open. Messages that were sent in the previous session may be lost. */
  readonly opened: () => void
  readonly received: (message: Message) => void
  /** With `listens`: called with the bound addresses, or with the bind error. */
  readonly bound?: (addrs: E.Either<NetError, EntityAddrvec>) => void
  /** Called for messenger events that do not concern the session with a monitor. */
  readonly otherEvent?: (event: NetEvent) => void
}

interface Command {
  readonly commandJson: string
  readonly done: (code: number) => void
}

const TICK_MS = 1000
/** Of the messages that wait for a connection. */
const QUEUED_MAX = 20
/** Disables a timer. Thousands of sessions share one event loop, and would time out together. */
const NEVER_MS = 2 ** 30
const LINK = {
  methods: [AUTH_METHOD.cephx],
  targetRank: -1,
  huntParallel: 3,
  huntIntervalMs: 3000,
  keepaliveMs: 10_000,
  silenceTimeoutMs: 30_000,
  readyTimeoutMs: NEVER_MS,
  hasHeaderCrc: true,
}
/** The request for the rotating keys, with which a service verifies tickets. Source: ceph CephxClientHandler::build_rotating_request. */
const ROTATING_KEYS_REQUEST = Buffer.from([0x00, 0x04])
const CEPHX = 2
/** The session logs in again for new tickets after this fraction of their shortest validity. Ceph's MonClient needs no new session. */
const RENEW_FRACTION = 0.25
const ENTROPY_BYTES = 32

export class DaemonSession {
  readonly subscriptions = new Subscriptions()
  readonly messenger: Messenger
  fsid = ''
  private readonly options: SessionOptions
  private readonly host: SessionCallbacks
  private readonly link: MonLink
  private readonly ticks = setInterval(() => this.tick(), TICK_MS)
  private readonly queuedMessages: Message[] = []
  private readonly commands = new Map<bigint, Command>()
  private monmap: MonMap | undefined
  private lastTid = 0n
  private identity = NEW_IDENTITY
  /** When the session logs in again, for new tickets and rotating keys. */
  private renewAt = UTIME_ZERO
  /** Later the tickets may have expired, as after a suspend, so a login asks for a new global id. */
  private claimUntil = UTIME_ZERO
  private rotatingReply: Buffer | undefined
  private needsRotatingKeys: boolean
  private isClosed = false

  constructor(options: SessionOptions, host: SessionCallbacks) {
    this.options = options
    this.host = host
    this.needsRotatingKeys = this.isService
    const monitors = monAddressesOf(
      options.monitors.map((publicAddrs) => ({ publicAddrs, priority: 0, weight: 1 })),
    )
    const modes = options.usesCrcMode === true ? [CON_MODE.crc] : [CON_MODE.secure, CON_MODE.crc]
    this.link = new MonLink(
      { ...options.credentials, monitors, link: { ...LINK, modes } },
      {
        onConnected: (_monmap, identity) => this.onConnected(identity),
        onLost: () => this.restartQueue(),
        onIdentityLost: () => undefined,
        onRefused: () => undefined,
        onMessage: (message, tid) => this.receive(message, tid),
        bytesInFlight: () => 0,
      },
      {
        createMessenger: (authClient, onEvent) => this.createMessenger(authClient, onEvent),
        claim: () => (compareUtime(utimeOfMs(now()), this.claimUntil) < 0 ? this.identity : NEW_IDENTITY),
        decode: decodeShared,
        admitHunt: queueLogin,
      },
    )
    this.messenger = this.link.messenger
    this.subscriptions.want('monmap', 0n, false)
    this.subscriptions.want('config', 0n, false)
    this.renewSubscriptions()
    if (options.listens === true) void this.listen()
    else this.link.open()
  }

  private createMessenger(
    authClient: () => AuthClient | undefined,
    onEvent: (event: NetEvent) => void,
  ): Messenger {
    const { credentials, self, features } = this.options
    return new Messenger({
      entityType: credentials.entityName.type,
      num: self?.num ?? -1n,
      addrs: self?.addrs ?? [BLANK_ADDR],
      featuresSupported: features ?? FEATURES_16,
      featuresRequired: () => 0n,
      clock: { awakeMs, now },
      random: { bytes: randomBytes },
      log: { debug: () => undefined, info: () => undefined, warn: () => undefined },
      authClientFor: ({ type }) => (type === ENTITY_TYPE.mon ? authClient() : this.authorizer(type)),
      onEvent: (event) => {
        if (this.isClosed) return
        if (!('connection' in event) || event.connection !== this.link.connection)
          this.host.otherEvent?.(event)
        onEvent(event)
      },
      gcm: fastestGcm(),
      limits: { keepaliveMs: NEVER_MS, idleTimeoutMs: NEVER_MS, readyTimeoutMs: NEVER_MS },
    })
  }

  private async listen(): Promise<void> {
    const bound = await this.messenger.bind(
      expectDefined(this.messenger.addrs[0], 'an address to listen at'),
    )()
    if (this.isClosed) return this.messenger.shutdown()()
    this.host.bound?.(E.map(() => this.messenger.addrs)(bound))
    if (E.isRight(bound)) this.link.open()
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

  get globalId(): bigint {
    return this.identity.globalId
  }

  private get isService(): boolean {
    return this.options.credentials.entityName.type !== ENTITY_TYPE.client
  }

  get isConnected(): boolean {
    return this.link.connection !== undefined
  }

  /** Sends a message once; it is not resent if the session is lost. */
  send(message: Message, tid = 0n): void {
    if (this.isClosed) return
    if (this.isConnected) this.link.send(encodeMessage(message, { tid }))
    else this.queuedMessages.push(message)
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
      if (this.isConnected) this.sendCommand(tid, commandJson)
    })
  }

  /** Stops like a killed process: nothing more is sent. */
  kill(): void {
    this.isClosed = true
    clearInterval(this.ticks)
    void this.link.close()
  }

  private sendCommand(tid: bigint, commandJson: string): void {
    const command = { version: 0n, fsid: this.fsid, cmd: [commandJson], data: Buffer.alloc(0) }
    this.send({ _tag: 'MMonCommand', ...command }, tid)
  }

  /** Source: ceph MonClient::_reopen_session. */
  private restartQueue(): void {
    this.queuedMessages.length = 0
    this.subscriptions.reload()
    this.renewSubscriptions()
  }

  private reopen(): void {
    const { connection } = this.link
    if (connection !== undefined) this.messenger.close(connection, 'the session is opened again')
  }

  private authorizer(service: number): AuthClient | undefined {
    const ticket = this.identity.tickets.get(service)
    return (
      ticket &&
      authorizerClient(ticket, this.globalId, [CON_MODE.crc, CON_MODE.secure], randomBytes(ENTROPY_BYTES))
    )
  }

  /** Source: ceph MonClient::handle_auth_done, _finish_hunting. */
  private onConnected(identity: ClientIdentity): void {
    this.identity = identity
    const seconds = Math.min(...[...identity.tickets.values()].map(({ validity }) => validity.sec))
    this.renewAt = addSeconds(utimeOfMs(now()), seconds * RENEW_FRACTION)
    this.claimUntil = addSeconds(this.renewAt, seconds * RENEW_FRACTION)
    for (const message of this.queuedMessages.splice(0)) this.send(message)
    for (const [tid, { commandJson }] of this.commands) this.sendCommand(tid, commandJson)
    this.requestRotatingKeys()
    this.host.opened()
  }

  private requestRotatingKeys(): void {
    if (!this.needsRotatingKeys) return
    this.send({ _tag: 'MAuth', version: 0n, protocol: CEPHX, payload: ROTATING_KEYS_REQUEST, monmapEpoch: 0 })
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

  // Source: ceph MonClient::tick.
  private tick(): void {
    if (this.queuedMessages.length > QUEUED_MAX) this.restartQueue()
    if (!this.isConnected) return
    if (compareUtime(utimeOfMs(now()), this.renewAt) < 0) {
      this.requestRotatingKeys()
      return
    }
    this.needsRotatingKeys = this.isService
    this.reopen()
  }
}
