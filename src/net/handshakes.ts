/**
 * Sockets whose peer has not authenticated yet, of both protocols. They share one limit.
 *
 * At the limit, one must end before another begins: one whose peer has been silent for too long. That is soon for peers that have
 * sent nothing useful, so that an attacker who only opens sockets does not keep others out. Clients that are only slow must
 * not push each other out, because all would begin again, and none would log in.
 */
import { printAddr, type EntityAddr } from '../codec/type/entity-addr.ts'
import type { ConnectionId } from './contract.ts'
import type { NetContext } from './net-context.ts'

interface Handshake {
  readonly id: ConnectionId
  readonly link: { readonly peerAddr: EntityAddr }
  /** The node was asked to authenticate the peer, and must be told when the handshake ends. */
  readonly asked: boolean
  /** Ends it without calling `failed`. */
  readonly abandon: () => void
}

const SILENT_MS = 1000
const UNHEARD_MS = 100

export class Handshakes {
  private readonly net: NetContext
  private readonly open = new Map<ConnectionId, Handshake>()
  /** Those whose peer has not sent a valid banner, with the time of their beginning; oldest first. */
  private readonly unheard = new Map<Handshake, number>()
  /** The others, with the time of their last frame; the one that has been silent for the longest time first. */
  private readonly heard = new Map<Handshake, number>()

  constructor(net: NetContext) {
    this.net = net
  }

  get(id: ConnectionId): Handshake | undefined {
    return this.open.get(id)
  }

  get hasRoom(): boolean {
    return this.open.size < this.net.limits.handshakesMax
  }

  /** Whether one more may begin; to make room, another one may end. To be called when the sockets have been read. */
  makeRoom(): boolean {
    if (this.hasRoom) return true
    const dropped = this.silentFor(UNHEARD_MS, this.unheard) ?? this.silentFor(SILENT_MS, this.heard)
    if (dropped === undefined) return false
    dropped.abandon()
    this.failed(dropped, 'too many handshakes: the most silent one is dropped')
    return true
  }

  private silentFor(ms: number, handshakes: ReadonlyMap<Handshake, number>): Handshake | undefined {
    const [first] = handshakes
    return first !== undefined && this.net.clock.awakeMs() - first[1] >= ms ? first[0] : undefined
  }

  add(handshake: Handshake): void {
    this.open.set(handshake.id, handshake)
    this.unheard.set(handshake, this.net.clock.awakeMs())
  }

  /** The peer has sent a valid banner or frame. */
  progressed(handshake: Handshake): void {
    if (!this.open.has(handshake.id)) return
    this.unheard.delete(handshake)
    this.heard.delete(handshake)
    this.heard.set(handshake, this.net.clock.awakeMs())
  }

  /** The handshake has become a connection. */
  succeeded(handshake: Handshake): void {
    this.remove(handshake)
  }

  failed(handshake: Handshake, reason: string): void {
    this.net.log.info('dropped a socket during its handshake', {
      peer: printAddr(handshake.link.peerAddr),
      reason,
    })
    this.ended(handshake)
  }

  dropAll(): void {
    for (const handshake of [...this.open.values()]) {
      handshake.abandon()
      this.ended(handshake)
    }
  }

  private ended(handshake: Handshake): void {
    this.remove(handshake)
    if (handshake.asked) this.net.emit({ _tag: 'AuthAttemptClosed', attempt: handshake.id })
  }

  private remove(handshake: Handshake): void {
    this.open.delete(handshake.id)
    this.unheard.delete(handshake)
    this.heard.delete(handshake)
  }
}
