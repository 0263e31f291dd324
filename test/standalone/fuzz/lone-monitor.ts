/**
 * A monitor, alone in its quorum, whose disk writes complete at once. Everything that a message causes, up to the committed maps and the
 * encoded replies, happens before `handle` returns. Its state is a value, so a test can restore it at no cost.
 */
import type { AuthIdentity } from '#ceph/auth/contract.ts'
import type { Peer } from '#ceph/message/connection.ts'
import { decodeMessage, encodeMessage, type Message } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import { type MonitorEffect, printLogText } from '#monitor/core/effect.ts'
import type { TimerName } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { printLogEntry } from '#service/log/print.ts'
import { runUntilIdle } from '#tools/harness/simulated/run-until-idle.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { stampAt } from '#tools/harness/simulated/stamp.ts'

/** Timers that fire at once. The others repeat, and never fire. */
const IMMEDIATE: ReadonlySet<TimerName> = new Set(['propose', 'log'])
const FIRST_CONNECTION = 5000

export interface Sent {
  readonly connection: number
  readonly message: Message
  readonly raw: RawMessage
}

export class LoneMonitor {
  state: MonitorState
  /** Messages sent to each connection, and closed connections with their reasons, since `forgetSent`. */
  sent: Sent[] = []
  closed: { readonly connection: number; readonly reason: string }[] = []
  /** Identities that have logged in over the legacy protocol. */
  readonly admitted: AuthIdentity[] = []
  /** All lines of its own log and of the cluster log, at any level; `errors` has those about internal errors. */
  log: string[] = []
  errors: string[] = []
  now: number
  private nextConnection = FIRST_CONNECTION

  /** With a `size` above 1 it is a peon, whose leader and fellow peons are only what a test sends in their name. */
  constructor(options: Readonly<Record<string, string>> = {}, size = 1) {
    const quorum = new SimulatedQuorum({ size, seed: 1, options })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
    quorum.wait(15_000)
    this.state = quorum.mon(size - 1).state
    this.now = quorum.now
  }

  connect(peer: Peer): number {
    const connection = this.nextConnection++
    this.handle({ _tag: 'ConnectionReady', connection, peer })
    return connection
  }

  /** Handles a received message as the shell does. Returns whether it could be decoded. */
  receive(connection: number, raw: RawMessage): boolean {
    const message = decodeMessage(raw)
    if (message._tag === 'Left') return false
    this.handle({ _tag: 'MessageReceived', connection, raw, message: message.right })
    return true
  }

  /** Handles an event and all that it causes; each step takes a millisecond. */
  handle(event: UnstampedEvent): void {
    runUntilIdle(this.state, [event], {
      nextStamp: () => {
        this.now += 1
        return { ...stampAt(this.now), entropy: Buffer.alloc(32, this.now & 0xff) }
      },
      fires: ({ timer }) => IMMEDIATE.has(timer),
      onStep: (_, state, effects) => {
        this.state = state
        for (const effect of effects) this.record(effect)
      },
    })
  }

  private record(effect: MonitorEffect): void {
    if (effect._tag === 'Send' || effect._tag === 'SendToMon') {
      const raw = encodeMessage(effect.message, { tid: effect.tid })
      const connection = effect._tag === 'Send' ? effect.connection : -1
      this.sent.push({ connection, message: effect.message, raw })
    }
    if (effect._tag === 'Admit') this.admitted.push(effect.identity)
    if (effect._tag === 'CloseConnection') this.closed.push(effect)
    if (effect._tag === 'WriteClusterLog') this.log.push(printLogEntry(effect.entry))
    if (effect._tag === 'Log') this.log.push(printLogText(effect.text))
    if (effect._tag === 'Log' && effect.level < 0 && effect.subsystem !== 'monc')
      this.errors.push(printLogText(effect.text))
  }

  forgetSent(): void {
    this.sent = []
    this.closed = []
    this.log = []
    this.errors = []
  }
}
