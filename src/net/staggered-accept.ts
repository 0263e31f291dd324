/**
 * In a connection storm, the monitors of a quorum accept clients in alternating time slots.
 *
 * A client logs in at three monitors at once, keeps the first that lets it in, and closes the others. So two of three handshakes
 * are in vain. While clients arrive faster than one in ARRIVAL_MS, up to two monitors leave a new socket alone for WAIT_MS; by
 * then its client has usually logged in elsewhere and left. Which two follows from the time of day and the client's host, so
 * monitors need not talk about it, and each gets its share of the sessions.
 *
 * No socket waits here for longer than WAIT_MS, whatever the other monitors do or their clocks show. That holds for a peer
 * monitor's too, which cannot be told apart yet. If no client leaves in that time, these clients ask only this monitor, and
 * nobody waits for the next BACKOFF_MS.
 *
 * Differs (timing): In a connection storm, a monitor may answer a new connection 0.3 s late, because another
 * monitor is likely to serve that client.
 * Limits: ARRIVALS_MAX sockets wait. Further ones begin at once.
 * Source: ceph src/mon/MonClient.cc MonClient::_add_conns, _finish_hunting; option mon_client_hunt_parallel.
 */
import type { Duplex } from 'node:stream'
import { ARRIVALS_MAX } from './limit.ts'
import type { Clock } from './net-context.ts'
import { park } from './parked-socket.ts'
import { type Cancel, NODE_SCHEDULER, type Scheduler } from './system.ts'

/** A monitor's place in its quorum. */
export interface Membership {
  /** Among the members, from 0; -1 outside a quorum. */
  readonly index: number
  readonly members: number
  /** Monitors of the monmap that are not members. */
  readonly absent: number
}

export const NO_MEMBERSHIP: Membership = { index: -1, members: 0, absent: 0 }

const HUNT_PARALLEL = 3
const ARRIVAL_MS = 20
/** So many more than one in ARRIVAL_MS are a storm. */
export const STORM_MIN = 20
export const SLOT_MS = 250
/** The sockets of one client reach the monitors at slightly different times: better two accepting than none. */
const OVERLAP_MS = 20
export const WAIT_MS = 300
export const BACKOFF_MS = 3000

/** Any three monitors of the monmap include a member that is accepting. */
export const isAccepting = ({ index, members, absent }: Membership, host: string, nowMs: number): boolean => {
  if (index < 0) return true
  const accepting = Math.max(1, members - (HUNT_PARALLEL - 1 - absent))
  let offset = index
  for (let i = 0; i < host.length; i++) offset += host.charCodeAt(i)
  const isOwnSlot = (ms: number): boolean => (Math.floor(ms / SLOT_MS) + offset) % members < accepting
  return isOwnSlot(nowMs) || isOwnSlot(nowMs - OVERLAP_MS)
}

export class StaggeredAccept {
  private readonly clock: Clock
  private readonly scheduler: Scheduler
  private readonly membership: () => Membership
  private readonly waiting = new Map<Duplex, Cancel>()
  /** Arrivals beyond one in ARRIVAL_MS, as of `arrivedMs`. */
  private surplus = 0
  private arrivedMs = 0
  /** How many sockets have left while they waited. */
  private leftCount = 0
  private backoffMs = -Infinity

  constructor(clock: Clock, membership: () => Membership, scheduler = NODE_SCHEDULER) {
    this.scheduler = scheduler
    this.clock = clock
    this.membership = membership
  }

  /** Calls `begin` now or after WAIT_MS, unless the socket is closed before; in the second case the socket is paused. */
  arrive(socket: Duplex & { readonly remoteAddress?: string | undefined }, begin: () => void): void {
    const awakeMs = this.clock.awakeMs()
    const paid = (awakeMs - this.arrivedMs) / ARRIVAL_MS
    this.surplus = Math.min(Math.max(0, this.surplus - paid) + 1, 2 * STORM_MIN)
    this.arrivedMs = awakeMs
    const mayWait =
      this.surplus > STORM_MIN && awakeMs - this.backoffMs >= BACKOFF_MS && this.waiting.size < ARRIVALS_MAX
    if (mayWait && !isAccepting(this.membership(), socket.remoteAddress ?? '', this.clock.now()))
      this.hold(socket, begin)
    else begin()
  }

  close(): void {
    for (const [socket, cancel] of this.waiting) {
      cancel()
      socket.destroy()
    }
    this.waiting.clear()
  }

  private hold(socket: Duplex, begin: () => void): void {
    const { leftCount } = this
    const unpark = park(socket, () => {
      cancel()
      this.waiting.delete(socket)
      this.leftCount++
    })
    const cancel = this.scheduler.after(WAIT_MS, () => {
      if (socket.destroyed) return
      if (this.leftCount === leftCount) this.backoffMs = this.clock.awakeMs()
      this.waiting.delete(socket)
      unpark()
      begin()
    })
    this.waiting.set(socket, cancel)
  }
}
