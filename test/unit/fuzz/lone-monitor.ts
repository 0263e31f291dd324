/**
 * A monitor, alone in its quorum, whose disk writes complete at once. Everything that a message causes, up to the committed maps and the
 * encoded replies, happens before `handle` returns. Its state is a value, so a test can restore it at no cost.
 */
import assert from 'node:assert/strict'
import type { AuthIdentity } from '../../../src/auth/contract.ts'
import { unreachable } from '../../../src/base/assert.ts'
import { decodeMessage, encodeMessage, type Message } from '../../../src/message/message.ts'
import type { RawMessage } from '../../../src/message/raw.ts'
import { printLogText } from '../../../src/monitor/effect.ts'
import type { MonitorEvent, Stamp, TimerName } from '../../../src/monitor/event.ts'
import { Jobs } from '../../../src/monitor/jobs.ts'
import type { MonitorState } from '../../../src/monitor/state.ts'
import type { Peer } from '../../../src/net/contract.ts'
import { printLogEntry } from '../../../src/service/log/print.ts'
import { SimulatedQuorum } from '../../../tools/harness/simulated/simulated-quorum.ts'
import { stampAt } from '../../../tools/harness/simulated/stamp.ts'

type Unstamped<A> = A extends Stamp ? Omit<A, keyof Stamp> : never
export type UnstampedEvent = Unstamped<MonitorEvent>

/** Timers that fire at once. The others repeat, and never fire. */
const IMMEDIATE: ReadonlySet<TimerName> = new Set(['propose', 'log'])
const STEPS_MAX = 1000
const NO_BACKUP = { made: undefined, newestMs: undefined, kept: 0, removed: 0, failure: 'there is no disk' }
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

  handle(first: UnstampedEvent): void {
    const queue = [first]
    for (let count = 0, next = queue.shift(); next !== undefined; next = queue.shift(), count++) {
      assert.ok(count < STEPS_MAX, `more than ${STEPS_MAX} steps follow ${first._tag}`)
      this.now += 1
      const entropy = Buffer.alloc(32, this.now & 0xff)
      const [state, effects] = new Jobs().runToCompletion(this.state, {
        ...next,
        ...stampAt(this.now),
        entropy,
      })
      this.state = state
      for (const effect of effects) {
        switch (effect._tag) {
          case 'Send':
          case 'SendToMon': {
            const raw = encodeMessage(effect.message, { tid: effect.tid })
            const connection = effect._tag === 'Send' ? effect.connection : -1
            this.sent.push({ connection, message: effect.message, raw })
            break
          }
          case 'Admit':
            this.admitted.push(effect.identity)
            break
          case 'CloseConnection':
            this.closed.push(effect)
            queue.push({ _tag: 'ConnectionClosed', connection: effect.connection, reason: effect.reason })
            break
          case 'Write':
            queue.push({ _tag: 'WriteDone', write: effect.write })
            break
          case 'StartTimer':
            if (IMMEDIATE.has(effect.timer)) queue.push({ _tag: 'TimerFired', timer: effect.timer })
            break
          case 'Log':
            this.log.push(printLogText(effect.text))
            if (effect.level < 0) this.errors.push(printLogText(effect.text))
            break
          case 'WriteClusterLog':
            this.log.push(printLogEntry(effect.entry))
            break
          case 'Exit':
            assert.fail(`the monitor wants to end: ${effect.reason}`)
            break
          case 'Maintain':
            if (typeof effect.task === 'object') queue.push({ _tag: 'BackupEnded', outcome: NO_BACKUP })
            break
          case 'Yield':
          case 'StartJob':
          case 'SetRank':
          case 'SetFormerAddrs':
          case 'SetRelease':
          case 'ConnectToMgr':
          case 'Keepalive':
          case 'StopTimer':
          case 'AuthReplyReady':
          case 'AdminReply':
          case 'MeasureDisk':
          case 'ReadAhead':
          case 'ClusterLogSent':
          case 'Trace':
            break
          default:
            unreachable(effect)
        }
      }
    }
  }

  forgetSent(): void {
    this.sent = []
    this.closed = []
    this.log = []
    this.errors = []
  }
}
