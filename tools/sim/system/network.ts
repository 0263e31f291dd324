/** Simulated TCP between machines, which are identified by their numbers: latency, bandwidth, partitions, firewalls and power failures. */
import * as E from 'fp-ts/lib/Either.js'
import { KERNEL_UNSENT_BYTES_MAX } from '#io/net/limit.ts'
import type { Network, Server, Socket } from '#io/net/system.ts'
import type { Random } from '#tools/harness/random.ts'
import type { Loop } from './loop.ts'
import type { Process } from './process.ts'
import { type Route, SimulatedSocket, systemError } from './socket.ts'

/** The machine of all clients, which no partition cuts off. */
export const CLIENT_MACHINE = -1

const LATENCY_MS_MAX = 3
/** One gigabit a second. */
const BYTES_PER_MS = 125_000
/** TCP repeats a lost segment after a while. */
const RETRANSMIT_MS_MAX = 200
/** Linux's first timeouts for a SYN and for data on a local network, and the longest one. Source: RFC 6298, 2.1; tcp(7). */
const TCP_TIMEOUT_MS = { syn: 1000, data: RETRANSMIT_MS_MAX, max: 120_000 }
/** The largest segment that passes an MTU black hole. */
const SMALL_SEGMENT_BYTES_MAX = 1400
const ROUNDING_MS = 0.01
const FIRST_CLIENT_PORT = 10_000

interface Listener {
  readonly owner: Process
  readonly accept: (socket: Socket) => void
}

interface Ends {
  readonly own: number
  readonly remote: number
}

interface Segment {
  readonly atMs: number
  readonly bytes: number
  readonly arrive: () => void
  /** How many of its transmissions are lost, and when the next one arrives. */
  losses: number
  repairedMs: number
}

/** TCP doubles its timeout for each loss. With several packets in flight, a tail loss probe repairs the first at once (RFC 8985, 7.2). */
const repairMs = (losses: number, bytes: number): number =>
  RETRANSMIT_MS_MAX * (2 ** (bytes > SMALL_SEGMENT_BYTES_MAX ? Math.max(0, losses - 1) : losses) - 1)

const wire = (from: number, to: number): string => `${from}>${to}`

export class SimulatedNetwork {
  /** The share of the segments between monitors that are late, and by how much at most. Later ones wait behind them. */
  lateness = { chance: 0, msMax: 0 }
  /** The time that a segment takes from one monitor to another, beyond that of a local network. */
  delayMs: (from: number, to: number) => number = () => 0
  /** Whether TCP doubles its timeout while a wire is cut. Otherwise a route resumes as soon as its wire works, which saves time. */
  backsOff = false
  private readonly loop: Loop
  private readonly random: Random
  private readonly windowBytes: number
  private readonly listeners = new Map<string, Listener>()
  /** An address belongs to the machine that has listened there last. */
  private readonly machineAt = new Map<string, number>()
  private readonly sockets = new Map<SimulatedSocket, Ends>()
  private readonly cut = new Set<string>()
  /** Cut wires on which a firewall refuses connections. */
  private readonly refusing = new Set<string>()
  private readonly blackHoles = new Set<string>()
  private readonly lossShares = new Map<string, number>()
  private readonly unplugged = new Set<number>()
  private readonly withoutPower = new Set<number>()
  /** For each route that waits for its wire, a new attempt. */
  private stalled: (() => void)[] = []
  private nextPort = FIRST_CLIENT_PORT

  constructor(loop: Loop, random: Random, windowBytes: number) {
    this.loop = loop
    this.random = random
    this.windowBytes = windowBytes
  }

  get isWhole(): boolean {
    return this.cut.size === 0
  }

  /** The network as a process on this machine sees it. */
  of(owner: Process, machine: number): Network {
    if (this.withoutPower.delete(machine)) this.retry()
    return {
      connect: (host, port) => this.connect(owner, machine, host, port),
      listen: (host, port, accept) => Promise.resolve(this.listen({ owner, accept }, machine, host, port)),
    }
  }

  /** The process has exited. Its system closes its sockets, unless the machine has lost power: then nothing responds there. */
  end(owner: Process, machine: number, hasLostPower: boolean): void {
    if (hasLostPower) this.withoutPower.add(machine)
    for (const [place, listener] of this.listeners) if (listener.owner === owner) this.listeners.delete(place)
    for (const socket of this.sockets.keys())
      if (socket.owner === owner && this.sockets.delete(socket)) socket.forget(hasLostPower)
  }

  /** Nothing passes in this direction until `heal`. */
  cutWire(from: number, to: number): void {
    if (from !== to) this.cut.add(wire(from, to))
  }

  /** Only small segments pass in this direction until `heal`. */
  dropLargePackets(from: number, to: number): void {
    this.blackHoles.add(wire(from, to))
  }

  /** This share of the packets is lost until `heal`. */
  losePackets(from: number, to: number, share: number): void {
    this.lossShares.set(wire(from, to), share)
  }

  /** An unplugged machine reaches only clients. */
  setUnplugged(machine: number, isUnplugged: boolean): void {
    if (isUnplugged) this.unplugged.add(machine)
    else if (this.unplugged.delete(machine)) this.retry()
  }

  /** A firewall resets the connections of `from` with `to`, and refuses new ones, until `heal`. `to` notices nothing. */
  refuse(from: number, to: number): void {
    this.cutWire(from, to)
    this.refusing.add(wire(from, to))
    this.resetSockets(from, to)
  }

  /** The sockets of `own` with `remote` break; the remote ends learn that when they send. */
  resetSockets(own: number, remote: number): void {
    for (const [socket, ends] of this.sockets)
      if (ends.own === own && ends.remote === remote) this.loop.after(this.latencyMs(), () => socket.reset())
  }

  heal(among: readonly number[]): void {
    for (const from of among)
      for (const to of among) {
        this.cut.delete(wire(from, to))
        this.refusing.delete(wire(from, to))
        this.blackHoles.delete(wire(from, to))
        this.lossShares.delete(wire(from, to))
        this.unplugged.delete(to)
      }
    this.retry()
  }

  private retry(): void {
    const { stalled } = this
    this.stalled = []
    for (const attempt of stalled) this.loop.after(this.random.next() * RETRANSMIT_MS_MAX, attempt)
  }

  private listen(listener: Listener, machine: number, host: string, port: number): E.Either<Error, Server> {
    const place = `${host}:${port}`
    if (this.listeners.has(place)) return E.left(systemError('listen', 'EADDRINUSE'))
    this.listeners.set(place, listener)
    this.machineAt.set(place, machine)
    return E.right({
      address: () => ({ address: host, family: 'IPv4', port }),
      close: (closed = () => undefined) => {
        this.listeners.delete(place)
        listener.owner.scheduler.defer(closed)
      },
      on: () => undefined,
    })
  }

  private connect(owner: Process, own: number, host: string, port: number): Socket {
    const place = `${host}:${port}`
    const remote = this.machineAt.get(place) ?? CLIENT_MACHINE
    const socket = this.register(new SimulatedSocket(owner, host, port), { own, remote })
    const refused = (): void => owner.run(() => socket.destroy(systemError('connect', 'ECONNREFUSED')))
    const [there, back] = [this.route(own, remote), this.route(remote, own)]
    if (this.refusing.has(wire(own, remote))) this.loop.after(this.latencyMs(), refused)
    else
      there.carry(0, () => {
        const listener = this.listeners.get(place)
        if (socket.destroyed || !owner.isAlive) return
        // A route that was chosen before the address belonged to its machine would escape that machine's faults.
        if (listener === undefined || this.machineAt.get(place) !== remote) return void back.carry(0, refused)
        const accepted = new SimulatedSocket(listener.owner, '127.0.0.1', this.newPort())
        // A connection that is reset before it is accepted never reaches the program.
        accepted.on('error', () => undefined)
        this.register(accepted, { own: remote, remote: own }).establish(socket, back)
        back.carry(0, () => {
          socket.establish(accepted, there)
          owner.run(() => socket.emit('connect'))
          there.carry(0, () =>
            listener.owner.run(() => (accepted.destroyed ? undefined : listener.accept(accepted))),
          )
        })
      })
    return socket
  }

  private register(socket: SimulatedSocket, ends: Ends): SimulatedSocket {
    this.sockets.set(socket, ends)
    return socket.once('close', () => this.sockets.delete(socket))
  }

  private newPort(): number {
    this.nextPort = this.nextPort === 0xffff ? FIRST_CLIENT_PORT : this.nextPort + 1
    return this.nextPort
  }

  private route(from: number, to: number): Route {
    const { loop, random } = this
    const windowBytes = to === CLIENT_MACHINE ? KERNEL_UNSENT_BYTES_MAX : this.windowBytes
    const name = wire(from, to)
    const segments: Segment[] = []
    let lastMs = 0
    let hasLost = false
    let timeoutMs = TCP_TIMEOUT_MS.syn
    const retransmit = (): void => {
      loop.after(timeoutMs, deliver)
      timeoutMs = Math.min(2 * timeoutMs, TCP_TIMEOUT_MS.max)
    }
    /** Set while the first segment waits for its retransmission. */
    let wake: (() => void) | undefined
    const awaitRepair = (atMs: number): void => {
      const resume = (): void => {
        if (wake !== resume) return
        wake = undefined
        deliver()
      }
      wake = resume
      loop.after(atMs - loop.now, resume)
    }
    const deliver = (): void => {
      const [first, next] = segments
      if (first !== undefined && first.repairedMs - loop.now > ROUNDING_MS)
        return void awaitRepair(first.repairedMs)
      const isTooLarge = this.blackHoles.has(name) && (first?.bytes ?? 0) > SMALL_SEGMENT_BYTES_MAX
      const isUnplugged =
        Math.min(from, to) !== CLIENT_MACHINE && (this.unplugged.has(from) || this.unplugged.has(to))
      if (this.cut.has(name) || this.withoutPower.has(to) || isTooLarge || isUnplugged)
        return void (this.backsOff ? retransmit() : this.stalled.push(deliver))
      timeoutMs = TCP_TIMEOUT_MS.data
      segments.shift()
      if (next !== undefined) loop.after(Math.max(0, next.atMs - loop.now), deliver)
      first?.arrive()
    }
    const carry: Route['carry'] = (bytes, arrive) => {
      const lost = this.drawLosses(name)
      hasLost ||= lost > 0
      lastMs = Math.max(lastMs, loop.now + this.transitMs(from, to)) + bytes / BYTES_PER_MS
      // The acknowledgement of a later segment causes a retransmission before the timeout (RFC 8985, 6.2).
      if (lost === 0 && hasLost)
        for (const earlier of segments)
          if (--earlier.losses === 0)
            earlier.repairedMs = Math.min(earlier.repairedMs, lastMs + LATENCY_MS_MAX)
      if (wake !== undefined) loop.after(lastMs - loop.now, wake)
      const repairedMs = lost === 0 ? 0 : lastMs + repairMs(lost, bytes)
      if (segments.push({ atMs: lastMs, bytes, arrive, losses: lost, repairedMs }) === 1)
        loop.after(lastMs - loop.now, deliver)
    }
    return { random, windowBytes, carry }
  }

  private transitMs(from: number, to: number): number {
    if (from === CLIENT_MACHINE || to === CLIENT_MACHINE) return this.latencyMs()
    const { chance, msMax } = this.lateness
    const lateMs = chance > 0 && this.random.chance(chance) ? this.random.next() * msMax : 0
    return this.latencyMs() + this.delayMs(from, to) + lateMs
  }

  /** How many transmissions of one segment are lost. */
  private drawLosses(name: string): number {
    const lossShare = this.lossShares.get(name) ?? 0
    let losses = 0
    while (lossShare > 0 && this.random.chance(lossShare)) losses++
    return losses
  }

  private latencyMs(): number {
    return this.random.next() * LATENCY_MS_MAX
  }
}
