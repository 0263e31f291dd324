/**
 * In a connection storm, the monitors of a quorum accept clients in alternating time slots.
 *
 * A client logs in at three monitors at once, keeps the first connection that succeeds, and closes the others. So two of three handshakes
 * are wasted. While clients arrive faster than one per ARRIVAL_INTERVAL_MS, up to two monitors delay a new socket for WAIT_MS; by then its
 * client has usually logged in elsewhere and disconnected. The two monitors are chosen by the wall clock and the client's host, so monitors
 * need not coordinate, and each gets its share of the sessions.
 *
 * No socket waits here for longer than WAIT_MS, whatever the other monitors do or their clocks show. That also holds for the
 * socket of a peer monitor, which cannot be recognized yet. If no client disconnects in that time, the clients evidently connect only
 * to this monitor, and no socket is delayed for the next BACKOFF_MS.
 *
 * Differs (timing): In a connection storm, a monitor may accept a new connection 0.3 s late, because another
 * monitor is likely to serve that client.
 * Limits: At most `PENDING_SOCKETS_MAX` sockets wait. Further sockets are not delayed.
 * Source: ceph src/mon/MonClient.cc MonClient::_add_conns, _finish_hunting; option mon_client_hunt_parallel.
 */
import type { Duplex } from 'node:stream'
import { PENDING_SOCKETS_MAX } from './limit.ts'
import type { Clock } from './net-context.ts'
import { park } from './parked-socket.ts'
import { type Cancel, NODE_SCHEDULER, type Scheduler } from './system.ts'

/** A monitor's position in its quorum. */
export interface Membership {
  /** This monitor's index among the members, from 0; -1 outside a quorum. */
  readonly index: number
  readonly members: number
  /** The number of monitors in the monmap that are not in the quorum. */
  readonly absent: number
}

export const NO_MEMBERSHIP: Membership = { index: -1, members: 0, absent: 0 }

const HUNT_PARALLEL = 3
const ARRIVAL_INTERVAL_MS = 20
/** A storm begins when arrivals exceed the rate of one per `ARRIVAL_INTERVAL_MS` by more than this many. */
export const STORM_THRESHOLD = 20
export const SLOT_MS = 250
/** Slots overlap by this much, because one client's sockets reach the monitors at slightly different times and at least one must accept. */
const OVERLAP_MS = 20
export const WAIT_MS = 300
export const BACKOFF_MS = 3000

/** Whether it is this monitor's turn to accept clients from `host`. Any three monitors of the monmap include a member that is accepting. */
export const isAccepting = ({ index, members, absent }: Membership, host: string, nowMs: number): boolean => {
  if (index < 0) return true
  const acceptingCount = Math.max(1, members - (HUNT_PARALLEL - 1 - absent))
  let offset = index
  for (let i = 0; i < host.length; i++) offset += host.charCodeAt(i)
  const isOwnSlot = (ms: number): boolean => (Math.floor(ms / SLOT_MS) + offset) % members < acceptingCount
  return isOwnSlot(nowMs) || isOwnSlot(nowMs - OVERLAP_MS)
}

export class StaggeredAccept {
  private readonly clock: Clock
  private readonly scheduler: Scheduler
  private readonly membership: () => Membership
  private readonly waiting = new Map<Duplex, Cancel>()
  /** The number of arrivals in excess of one per ARRIVAL_INTERVAL_MS, at the time of the last arrival. */
  private surplus = 0
  private lastArrivalAtMs = 0
  /** How many sockets have closed while they waited. */
  private closedCount = 0
  private backoffStartedAtMs = -Infinity

  constructor(clock: Clock, membership: () => Membership, scheduler = NODE_SCHEDULER) {
    this.scheduler = scheduler
    this.clock = clock
    this.membership = membership
  }

  /** Calls `begin` now or after WAIT_MS, unless the socket closes first. A delayed socket is paused when `begin` is called. */
  arrive(socket: Duplex & { readonly remoteAddress?: string | undefined }, begin: () => void): void {
    const awakeMs = this.clock.awakeMs()
    const drained = (awakeMs - this.lastArrivalAtMs) / ARRIVAL_INTERVAL_MS
    this.surplus = Math.min(Math.max(0, this.surplus - drained) + 1, 2 * STORM_THRESHOLD)
    this.lastArrivalAtMs = awakeMs
    const mayWait =
      this.surplus > STORM_THRESHOLD &&
      awakeMs - this.backoffStartedAtMs >= BACKOFF_MS &&
      this.waiting.size < PENDING_SOCKETS_MAX
    if (mayWait && !isAccepting(this.membership(), socket.remoteAddress ?? '', this.clock.now()))
      this.delayAccept(socket, begin)
    else begin()
  }

  close(): void {
    for (const [socket, cancel] of this.waiting) {
      cancel()
      socket.destroy()
    }
    this.waiting.clear()
  }

  private delayAccept(socket: Duplex, begin: () => void): void {
    const { closedCount } = this
    const unpark = park(socket, () => {
      cancel()
      this.waiting.delete(socket)
      this.closedCount++
    })
    const cancel = this.scheduler.after(WAIT_MS, () => {
      if (socket.destroyed) return
      if (this.closedCount === closedCount) this.backoffStartedAtMs = this.clock.awakeMs()
      this.waiting.delete(socket)
      unpark()
      begin()
    })
    this.waiting.set(socket, cancel)
  }
}
