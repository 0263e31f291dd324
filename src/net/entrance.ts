/**
 * Where sockets that peers have opened wait until their handshake begins.
 *
 * A client gives up a handshake that takes longer than three seconds, and begins again. If the handshakes of a thousand
 * clients went on at the same pace, none would end in time, and the monitor would do useless work forever. So only
 * BEGUN_PER_TURN handshakes begin in each turn of the event loop, which first continues all that have begun, and none begins
 * while there are too many. Of the sockets that wait, the newest is next, because its client will wait for the longest time.
 *
 * Limits: ARRIVALS_MAX sockets wait. At the limit, the oldest one is closed.
 * Source: ceph src/mon/MonClient.cc MonClient::tick, schedule_tick; option mon_client_hunt_interval.
 */
import type { Duplex } from 'node:stream'
import { ARRIVALS_MAX, BEGUN_PER_TURN } from './limit.ts'
import { park } from './parked-socket.ts'

interface Arrival {
  readonly socket: Duplex
  readonly begin: () => void
  readonly unpark: () => void
  readonly sinceMs: number
}

/** How soon to look again when no handshake may begin. */
const FULL_MS = 20

export class Entrance {
  private readonly options: {
    readonly awakeMs: () => number
    /** After this time, the peer has given up. */
    readonly patienceMs: number
    readonly hasRoom: () => boolean
    /** Makes room for one more handshake, if it can. */
    readonly makeRoom: () => boolean
  }
  /** Oldest first. */
  private waiting: Arrival[] = []
  private begunInTurn = 0
  private isScheduled = false

  constructor(options: Entrance['options']) {
    this.options = options
  }

  /** Calls `begin` now or later, unless the socket is closed before. */
  arrive(socket: Duplex, begin: () => void): void {
    if (this.begunInTurn < BEGUN_PER_TURN && this.options.hasRoom()) {
      this.begin(socket, begin)
    } else {
      this.waiting.push({ socket, begin, unpark: park(socket), sinceMs: this.options.awakeMs() })
      if (this.waiting.length > ARRIVALS_MAX) this.waiting.shift()?.socket.destroy()
    }
    this.schedule()
  }

  close(): void {
    for (const { socket } of this.waiting.splice(0)) socket.destroy()
  }

  private schedule(delayMs?: number): void {
    if (this.isScheduled) return
    this.isScheduled = true
    const next = (): void => {
      this.isScheduled = false
      this.nextTurn()
    }
    if (delayMs === undefined) setImmediate(next)
    else setTimeout(next, delayMs)
  }

  private nextTurn(): void {
    this.begunInTurn = 0
    while (this.begunInTurn < BEGUN_PER_TURN) {
      const newest = this.waiting.at(-1)
      if (newest === undefined) break
      if (this.options.awakeMs() - newest.sinceMs > this.options.patienceMs) {
        this.close()
        break
      }
      if (!newest.socket.destroyed && !this.options.makeRoom()) {
        this.schedule(FULL_MS)
        return
      }
      this.waiting.pop()
      if (newest.socket.destroyed) continue
      newest.unpark()
      this.begin(newest.socket, newest.begin)
    }
    if (this.begunInTurn > 0) this.schedule()
  }

  private begin(socket: Duplex, begin: () => void): void {
    this.begunInTurn++
    begin()
    socket.resume()
  }
}
