/**
 * Tracks the incoming handshakes in progress. Those of msgr v1 and v2 share one limit, `handshakesMax`.
 *
 * At the limit, a new handshake can begin only by evicting a handshake whose peer has been silent for too long. That timeout is short for
 * peers that have sent no valid banner, so that an attacker who only opens sockets does not keep others out. It is longer for the other
 * peers: slow clients must not evict each other, because all would start over, and none would log in.
 *
 * New sockets wait in an accept queue. The newest socket is served first, because a client gives up after three seconds.
 *
 * Limits: `PENDING_SOCKETS_MAX` sockets wait. At the limit, the oldest one is closed.
 * Source: ceph src/mon/MonClient.cc MonClient::tick, schedule_tick; option mon_client_hunt_interval.
 */
import type { Duplex } from 'node:stream'
import { printAddr } from '#ceph/codec/type/entity-addr.ts'
import type { ConnectionId } from '#ceph/message/connection.ts'
import { PENDING_SOCKETS_MAX } from './limit.ts'
import type { NetContext } from './net-context.ts'
import { park } from './parked-socket.ts'
import type { Pump } from './pump.ts'
import type { LinkView } from './socket-link.ts'

interface PendingSocket {
  readonly socket: Duplex
  readonly begin: () => void
  readonly unpark: () => void
  readonly sinceMs: number
}

interface Handshake {
  readonly id: ConnectionId
  readonly link: LinkView
  /** The runtime was asked to authenticate the peer, and must be notified when the handshake ends. */
  readonly isAuthRequested: boolean
  /** Ends the handshake without calling `failed`. */
  readonly abandon: () => void
}

const SILENCE_TIMEOUT_MS = 1000
const BANNER_WAIT_MS = 100

export class Handshakes {
  private readonly net: Pick<NetContext, 'limits' | 'log' | 'emit'>
  private readonly pump: Pump
  /** The accept queue, oldest first. */
  private readonly pendingSockets: PendingSocket[] = []
  /** When the sockets were last polled. Silence is measured up to this time, because later bytes may not have been read yet. */
  private polledMs = -Infinity
  private readonly open = new Map<ConnectionId, Handshake>()
  /** Handshakes whose peer has not sent a valid banner, with their start time; oldest first. */
  private readonly awaitingBanner = new Map<Handshake, number>()
  /** The other handshakes, with the time of their last frame; longest silent first. */
  private readonly inProgress = new Map<Handshake, number>()

  constructor(net: Handshakes['net'], pump: Pump) {
    this.pump = pump
    this.net = net
  }

  all(): readonly Handshake[] {
    return [...this.open.values()]
  }

  get(id: ConnectionId): Handshake | undefined {
    return this.open.get(id)
  }

  /** Calls `begin` when the handshake may begin, unless the socket is closed before. */
  accept(socket: Duplex, begin: () => void): void {
    this.pendingSockets.push({ socket, begin, unpark: park(socket), sinceMs: this.pump.awakeMs() })
    if (this.pendingSockets.length > PENDING_SOCKETS_MAX) this.pendingSockets.shift()?.socket.destroy()
    this.pump.add('handshake', this.beginNewest)
  }

  private readonly beginNewest = (): void => {
    const newest = this.pendingSockets.at(-1)
    if (newest === undefined) return
    const awakeMs = this.pump.awakeMs()
    if (newest.socket.destroyed || awakeMs - newest.sinceMs > this.net.limits.readyTimeoutMs)
      newest.socket.destroy()
    else if (this.open.size < this.net.limits.handshakesMax || this.dropSilent()) {
      newest.unpark()
      newest.begin()
      newest.socket.resume()
    } else {
      this.pump.scheduler.defer(() => (this.polledMs = awakeMs))
      this.pump.retry('handshake', this.beginNewest)
      return
    }
    this.pendingSockets.pop()
    this.pump.add('handshake', this.beginNewest)
  }

  private dropSilent(): boolean {
    const silentHandshake =
      this.findSilent(BANNER_WAIT_MS, this.awaitingBanner) ??
      this.findSilent(SILENCE_TIMEOUT_MS, this.inProgress)
    if (silentHandshake === undefined) return false
    silentHandshake.abandon()
    this.failed(silentHandshake, 'too many handshakes: dropping the one that has been idle longest')
    return true
  }

  private findSilent(ms: number, handshakes: ReadonlyMap<Handshake, number>): Handshake | undefined {
    const [first] = handshakes
    return first !== undefined && this.polledMs - first[1] >= ms ? first[0] : undefined
  }

  add(handshake: Handshake): void {
    this.open.set(handshake.id, handshake)
    this.awaitingBanner.set(handshake, this.pump.awakeMs())
  }

  /** Records that the peer has sent a valid banner or frame. */
  progressed(handshake: Handshake): void {
    if (!this.open.has(handshake.id)) return
    this.awaitingBanner.delete(handshake)
    this.inProgress.delete(handshake)
    this.inProgress.set(handshake, this.pump.awakeMs())
  }

  /** Removes a handshake that has become a connection. */
  succeeded(handshake: Handshake): void {
    this.remove(handshake)
  }

  failed(handshake: Handshake, reason: string): void {
    this.net.log.info('dropped a socket during its handshake', {
      peer: printAddr(handshake.link.peerAddr),
      reason,
    })
    this.removeAndNotify(handshake)
  }

  dropAll(): void {
    for (const { socket } of this.pendingSockets.splice(0)) socket.destroy()
    for (const handshake of [...this.open.values()]) {
      handshake.abandon()
      this.removeAndNotify(handshake)
    }
  }

  private removeAndNotify(handshake: Handshake): void {
    this.remove(handshake)
    if (handshake.isAuthRequested) this.net.emit({ _tag: 'AuthAttemptClosed', attempt: handshake.id })
  }

  private remove(handshake: Handshake): void {
    this.open.delete(handshake.id)
    this.awaitingBanner.delete(handshake)
    this.inProgress.delete(handshake)
  }
}
