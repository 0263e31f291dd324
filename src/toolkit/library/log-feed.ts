/** The cluster log that a client receives: each subscriber gets the lines of its level and above. */
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import { CLOG, type LogEntry } from '#ceph/codec/type/log-entry.ts'
import { msOfUtime } from '#ceph/codec/type/utime.ts'
import type { Message } from '#ceph/message/message.ts'
import type { LogLevel } from '#service/contract.ts'
import { LEVEL_NAMES } from '#service/log/level.ts'
import { Channel } from './channel.ts'

export interface LogLine {
  readonly time: Date
  /** The daemon or client that wrote the line, such as `mon.a`. */
  readonly name: string
  readonly level: LogLevel
  /** The log channel, such as `cluster` or `audit`. */
  readonly channel: string
  readonly text: string
}

const toLogLine = ({ stamp, name, prio, channel, msg }: LogEntry): LogLine => ({
  time: new Date(msOfUtime(stamp)),
  name: printEntityName(name),
  level: LEVEL_NAMES.get(prio) ?? 'error',
  channel: channel === '' ? 'cluster' : channel,
  text: msg,
})

export class LogFeed {
  private readonly subscribers = new Map<Channel<LogLine>, number>()
  /** Version of the log up to which lines were received. */
  private version = 0n
  private newest: readonly LogEntry[] = []

  /** The name of the subscription, such as `log-info`, for the lowest level that any subscriber has requested. */
  get name(): string {
    return `log-${LEVEL_NAMES.get(Math.min(...this.subscribers.values())) ?? 'info'}`
  }

  /** The next version to request, 0 for the newest; undefined while the log has no subscribers. */
  get wanted(): bigint | undefined {
    if (this.subscribers.size === 0) return undefined
    return this.version === 0n ? 0n : this.version + 1n
  }

  /** Adds a subscriber, which first gets the newest known lines. */
  subscribe(level: LogLevel): Channel<LogLine> {
    const channel: Channel<LogLine> = new Channel(() => void this.subscribers.delete(channel))
    this.subscribers.set(channel, CLOG[level])
    for (const entry of this.newest) if (entry.prio >= CLOG[level]) channel.push(toLogLine(entry))
    return channel
  }

  /** Without subscribers, a new monitor sends no updates, so the last lines would become stale. */
  forgetIfUnused(): void {
    if (this.subscribers.size > 0) return
    this.version = 0n
    this.newest = []
  }

  receive(message: Message): void {
    if (message._tag !== 'MLog' || message.version <= this.version) return
    this.version = message.version
    this.newest = message.entries
    for (const entry of message.entries)
      for (const [channel, level] of this.subscribers) if (entry.prio >= level) channel.push(toLogLine(entry))
  }

  end(): void {
    for (const channel of [...this.subscribers.keys()]) channel.end()
  }
}
