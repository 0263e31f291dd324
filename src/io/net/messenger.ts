/**
 * The messenger turns sockets into events. It accepts and dials sockets, runs a handshake on each, and hands the result to a lossless
 * session (monitors) or a lossy connection (all other peers). A socket that delivers malformed or oversized data, or is too slow or half
 * open, is closed with a reason in the log. Other peers are not affected.
 *
 * `onEvent` is called by the scheduler (pump.ts), never from inside a method of this class. Every connection that was
 * announced, by ConnectionReady or as the result of `connectTo`, ends with exactly one ConnectionClosed.
 *
 * Source: ceph src/msg/async/AsyncMessenger.cc, AsyncConnection.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import type * as T from 'fp-ts/lib/Task.js'
import type * as TE from 'fp-ts/lib/TaskEither.js'
import { invariant } from '#base/assert.ts'
import type { AuthIdentity, AuthReply } from '#ceph/auth/contract.ts'
import {
  ADDR_TYPE,
  entityAddr,
  ipOf,
  isBlankAddr,
  printAddr,
  type EntityAddr,
  type EntityAddrvec,
} from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE, entityTypeName } from '#ceph/codec/type/entity-name.ts'
import type { ConnectionId, NetError, NetEvent } from '#ceph/message/connection.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { Acceptor, type AcceptorHost } from './acceptor.ts'
import { connectWithTimeout, createDialer } from './dial.ts'
import { reportDrain } from './drain.ts'
import type { EarlyPort } from './early-port.ts'
import { Handshakes } from './handshakes.ts'
import { LosslessConnection } from './lossless-connection.ts'
import { LosslessTable } from './lossless-table.ts'
import { LossyConnection } from './lossy-connection.ts'
import { LegacyAcceptor } from './msgr1/legacy-acceptor.ts'
import { NODE_GCM } from './msgr2/gcm.ts'
import { NET_LIMITS, type Connection, type MessengerOptions, type NetContext } from './net-context.ts'
import { NetCounts } from './net-counts.ts'
import { legacyAddrFor, Ports, withBoundPort } from './ports.ts'
import { Pump } from './pump.ts'
import { createSocketPool } from './socket-link.ts'
import { NO_MEMBERSHIP, StaggeredAccept } from './staggered-accept.ts'
import { type Cancel, NODE_NETWORK, NODE_SCHEDULER, type Socket } from './system.ts'

/** How many times per idle timeout the messenger looks for idle connections. */
const IDLE_SWEEPS = 8

export class Messenger {
  readonly counts = new NetCounts()
  readonly ports: Ports
  private readonly options: MessengerOptions
  private readonly net: NetContext
  readonly handshakes: Handshakes
  private readonly acceptor: Acceptor
  private readonly legacyAcceptor: LegacyAcceptor
  private readonly connections = new Map<ConnectionId, Connection>()
  private readonly lossless = new LosslessTable()
  private readonly sweeps: readonly Cancel[]
  private ownNum: bigint
  private ownAddrs: EntityAddrvec
  private ownFeatures: bigint
  /**
   * Counts connect attempts, beginning with the start time of the process.
   *
   * Units: the initial value is Unix time in ms.
   * Differs (timing): A monitor numbers its connect attempts (global_seq) from the start time of its process; Ceph restarts its count.
   * Peers remember the last number of a dead process, and so refuse a restarted Ceph monitor as stale until it has counted past that
   * number, with a growing delay per attempt.
   */
  private globalSeq: bigint
  private nextId: ConnectionId = 1
  private readonly pump: Pump
  private readonly staggered: StaggeredAccept
  /** Connections that the runtime has closed, until it receives their ConnectionClosed. */
  private readonly muted = new Set<ConnectionId>()
  private stopped = false
  /** Addresses of the peer monitors that a simulated partition has cut off. */
  private unreachable: ReadonlySet<string> = new Set()

  constructor(options: MessengerOptions) {
    this.options = options
    const { clock, log, scheduler = NODE_SCHEDULER, network = NODE_NETWORK } = options
    this.pump = new Pump(clock.awakeMs, scheduler)
    this.ports = new Ports(network, (socket, addr) => this.accept(socket, addr), log.warn)
    this.ownNum = options.num
    this.ownAddrs = options.addrs
    this.ownFeatures = options.featuresSupported
    this.globalSeq = BigInt(Math.floor(clock.now()))
    const limits = { ...NET_LIMITS, ...options.limits }
    this.net = this.createContext(limits)
    this.handshakes = new Handshakes(this.net, this.pump)
    this.staggered = new StaggeredAccept(clock, options.membership ?? (() => NO_MEMBERSHIP), scheduler)
    const host: AcceptorHost = {
      ownType: options.entityType,
      isLossless: (peerType) => this.isLossless(peerType),
      newId: () => this.newId(),
      lossyCount: () => this.connections.size - this.lossless.all().length,
      isCutOff: (addrs) => this.isCutOff(addrs),
      isFormerAddr: (addr) => this.ports.isFormer(addr),
      losslessAt: (addrs) => this.lossless.get(addrs),
      addLossless: (id, peerType, addrs) => this.addLossless(id, peerType, addrs),
      addLossy: (id, peerType) => this.addLossy(id, peerType),
    }
    this.acceptor = new Acceptor(this.net, host, this.handshakes)
    this.legacyAcceptor = new LegacyAcceptor(this.net, host, this.handshakes, this.acceptor)
    this.sweeps = [
      scheduler.every(Math.max(1, limits.idleTimeoutMs / IDLE_SWEEPS), () => this.dropIdle()),
      scheduler.every(limits.keepaliveMs, () => this.checkSilence()),
    ]
  }

  /** Our addresses; with the port that the system chose, when `bind` was given port 0. */
  get addrs(): EntityAddrvec {
    return this.ownAddrs
  }

  /**
   * Listens on `addr`, with msgr v1 or v2 according to its type; uses `early`, a port opened beforehand, if given. Errors: AddressInUse,
   * CannotBind.
   */
  bind(addr: EntityAddr, early?: EarlyPort): TE.TaskEither<NetError, void> {
    return async () =>
      E.map((port: number) => void (this.ownAddrs = withBoundPort(this.ownAddrs, addr.type, port)))(
        await this.ports.open(addr, early),
      )
  }

  /**
   * Returns a connection to a peer; messages may be sent on it at once. For a peer monitor the result is its one lossless session,
   * unless `lossy` requests a separate connection.
   */
  connectTo(peer: {
    readonly type: number
    readonly addrs: EntityAddrvec
    readonly lossy?: boolean
  }): ConnectionId {
    invariant(!this.stopped, 'connectTo was called after shutdown')
    if (this.isLossless(peer.type) && peer.lossy !== true) {
      const connection =
        this.lossless.get(peer.addrs) ?? this.addLossless(this.newId(), peer.type, peer.addrs)
      connection.connect()
      return connection.id
    }
    const connection = this.addLossy(this.newId(), peer.type)
    connection.dial(peer.addrs)
    return connection.id
  }

  /** Returns a msgr v1 connection to a monitor, on which a client must log in with messages. */
  connectToLegacyMon(addr: EntityAddr): ConnectionId {
    const { entityType, network = NODE_NETWORK } = this.options
    const connection = this.addLossy(this.newId(), ENTITY_TYPE.mon)
    connection.dialLegacy(connectWithTimeout(network, this.net.socketOptions.pool, addr), addr, entityType)
    return connection.id
  }

  /**
   * Sends the message, or queues it until the connection is established. It is dropped if the connection is closed. With
   * `canWait` a message to a peer monitor may be delayed and written together with the next one.
   */
  send(connection: ConnectionId, message: RawMessage, canWait = false): void {
    this.counts.countSent(message)
    const found = this.connections.get(connection)
    if (found !== undefined) found.send(message, canWait)
    else if (!this.legacyAcceptor.send(connection, message))
      this.net.log.debug('dropped a message for a closed connection', { connection })
  }

  /** Sends a keepalive, which the peer acknowledges; any frame resets the idle timeout on both sides. */
  keepalive(connection: ConnectionId): void {
    this.connections.get(connection)?.sendKeepalive()
  }

  awaitDrain(connection: ConnectionId): void {
    reportDrain(this.net, connection, () => this.connections.get(connection))
  }

  /** When the last bytes arrived from the peer, by the monotonic clock; undefined without an established socket. */
  lastReceivedMs(connection: ConnectionId): number | undefined {
    return this.connections.get(connection)?.lastReceivedMs
  }

  get openConnections(): ReadonlyMap<ConnectionId, Connection> {
    return this.connections
  }

  /** Messages kept for the peer: waiting to be sent, or sent to a peer monitor and not acknowledged. */
  queuedCount(connection: ConnectionId): number {
    return this.connections.get(connection)?.queuedCount ?? 0
  }

  /** Closes a connection permanently. Written messages are still sent; those queued for a lossless peer are dropped. */
  close(connection: ConnectionId, reason: string): void {
    const found = this.connections.get(connection)
    if (found === undefined) {
      this.legacyAcceptor.refuse(connection, reason)
      return
    }
    // Messages that have arrived, but are not yet delivered to the runtime, are dropped.
    this.muted.add(connection)
    found.end()
    this.forget(found, reason)
  }

  /** Establishes a msgr v1 connection after its peer has authenticated. Ignored if the attempt is over. */
  admit(attempt: ConnectionId, identity: AuthIdentity): void {
    this.legacyAcceptor.admit(attempt, identity)
  }

  /** Replies to AuthRequestReceived or AuthRequestMoreReceived. Ignored if the attempt is over. */
  authReply(attempt: ConnectionId, reply: AuthReply, delayMs = 0): void {
    this.acceptor.authReply(attempt, reply, delayMs)
  }

  /**
   * Sets our rank. Peers identify us by the old rank, so every connection and session is closed. Handshakes continue, because they send the
   * rank only at their end.
   */
  setNum(num: bigint): void {
    this.ownNum = num
    this.drop([...this.connections.values()], 'our rank has changed')
  }

  /** Sets the addresses at which peers reach us, if we listen elsewhere. For tests with a proxy in between. */
  setAddrs(addrs: EntityAddrvec): void {
    this.ownAddrs = addrs
  }

  /** Sets our features, and drops the connections to peer monitors, which remember features per connection. */
  setFeatures(features: bigint): void {
    this.ownFeatures = features
    this.drop(this.lossless.all(), 'our features have changed')
  }

  /**
   * Drops all traffic to and from these peer monitors, and no others, until it is called again: a network partition, for
   * tests. No message is lost: unacknowledged ones are sent again after the partition.
   */
  cutOff(peers: readonly EntityAddrvec[]): void {
    this.unreachable = new Set(peers.flat().map(printAddr))
    for (const connection of this.lossless.all())
      connection.setCut(this.isCutOff(connection.session.peerAddrs))
  }

  /** Closes everything. No event follows once the task has resolved. */
  shutdown(): T.Task<void> {
    return async () => {
      this.stopped = true
      for (const cancel of this.sweeps) cancel()
      this.staggered.close()
      this.handshakes.dropAll()
      this.drop([...this.connections.values()], 'shutdown')
      await this.ports.close()
      this.pump.clear()
    }
  }

  /** Breaks the socket of a connection as the network would. For tests of reconnection. */
  breakSocket(connection: ConnectionId): void {
    this.connections.get(connection)?.breakSocket('closed by a test')
  }

  private accept(socket: Socket, addr: EntityAddr): void {
    const dialledAddr = this.ports.isFormer(addr) ? addr : legacyAddrFor(this.ownAddrs, addr)
    const begin = (): void =>
      addr.type === ADDR_TYPE.legacy
        ? this.legacyAcceptor.accept(socket, dialledAddr)
        : this.acceptor.accept(socket)
    this.staggered.arrive(socket, () => this.handshakes.accept(socket, begin))
  }

  private createContext(limits: NetContext['limits']): NetContext {
    const {
      clock,
      log,
      random,
      authClientFor,
      entityType,
      gcm = NODE_GCM,
      network = NODE_NETWORK,
    } = this.options
    const pool = { ...createSocketPool(this.pump, limits), limitSendQueue: this.options.limitSendQueue }
    const socketOptions = { pool, gcm, optionalCrcs: limits.optionalCrcs }
    return {
      clock,
      scheduler: this.pump.scheduler,
      log,
      limits,
      counts: this.counts,
      socketOptions,
      own: (peerType) => ({
        addrs: this.ownAddrs,
        num: this.ownNum,
        featuresSupported: this.ownFeatures,
        featuresRequired: this.options.featuresRequired(peerType),
      }),
      emit: (event, isUrgent = false) =>
        this.pump.add(isUrgent ? 'peerEvent' : 'event', () => this.deliver(event)),
      throttle: this.options.throttle,
      mustWait: this.options.mustWait,
      tooLargeReply: this.options.tooLargeReply,
      nextGlobalSeq: (above = 0n) => {
        this.globalSeq = (above > this.globalSeq ? above : this.globalSeq) + 1n
        return this.globalSeq
      },
      newCookie: () => random.bytes(8).readBigUInt64LE(0) | 1n,
      featuresDemanded: (features) => (this.ownFeatures |= features & (this.options.featuresOnDemand ?? 0n)),
      learnAddr: (addr) => this.learnAddr(addr),
      authClientFor,
      dial: createDialer(entityType, network, socketOptions),
      register: (connection, addrs) => {
        const replaced =
          connection instanceof LosslessConnection ? this.lossless.set(addrs, connection) : undefined
        if (replaced !== undefined) this.drop([replaced], 'a newer session with the same monitor replaces it')
      },
      forget: (connection, reason) => this.forget(connection, reason),
    }
  }

  private isLossless(peerType: number): boolean {
    return this.options.entityType === ENTITY_TYPE.mon && peerType === ENTITY_TYPE.mon
  }

  private isCutOff(addrs: EntityAddrvec): boolean {
    return addrs.some((addr) => this.unreachable.has(printAddr(addr)))
  }

  private newId(): ConnectionId {
    return this.nextId++
  }

  private addLossless(id: ConnectionId, peerType: number, addrs: EntityAddrvec): LosslessConnection {
    this.counts.connections += 1
    const connection = new LosslessConnection(this.net, id, peerType, addrs)
    connection.setCut(this.isCutOff(addrs))
    this.connections.set(id, connection)
    this.lossless.set(addrs, connection)
    return connection
  }

  private addLossy(id: ConnectionId, peerType: number): LossyConnection {
    this.counts.connections += 1
    const connection = new LossyConnection(this.net, id, peerType)
    this.connections.set(id, connection)
    return connection
  }

  private forget(connection: Connection, reason: string): void {
    if (!this.connections.delete(connection.id)) return
    if (connection instanceof LosslessConnection) this.lossless.delete(connection)
    this.net.log.info('connection closed', {
      connection: connection.id,
      type: entityTypeName(connection.peerType),
      reason,
    })
    const isUrgent = connection instanceof LosslessConnection
    this.net.emit({ _tag: 'ConnectionClosed', connection: connection.id, reason }, isUrgent)
  }

  private drop(connections: readonly Connection[], reason: string): void {
    for (const connection of connections) {
      connection.end()
      this.forget(connection, reason)
    }
  }

  private dropIdle(): void {
    const cutoffMs = this.options.clock.awakeMs() - this.net.limits.idleTimeoutMs
    for (const connection of [...this.connections.values()]) {
      const { lastReceivedMs } = connection
      if (lastReceivedMs === undefined || lastReceivedMs >= cutoffMs) continue
      this.counts.idleTimeouts += 1
      connection.breakSocket('idle')
    }
  }

  private checkSilence(): void {
    for (const connection of this.lossless.all()) connection.checkSilence()
  }

  private learnAddr(addr: EntityAddr): void {
    const [first] = this.ownAddrs
    if (first === undefined || !isBlankAddr(first) || isBlankAddr(addr)) return
    const learned = { ...entityAddr('any', ipOf(addr), 0, first.nonce), type: first.type }
    this.ownAddrs = [learned, ...this.ownAddrs.slice(1)]
    this.net.log.debug('learned our address', { addr: printAddr(learned) })
  }

  private deliver(event: NetEvent): void {
    if (event._tag === 'MessageReceived' && this.muted.has(event.connection)) return
    if (event._tag === 'ConnectionClosed') this.muted.delete(event.connection)
    if ('message' in event) this.counts.countReceived(event.message)
    this.options.onEvent(event)
  }
}
