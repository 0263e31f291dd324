/** The messenger's performance counters. */
import type { RawMessage } from '#ceph/message/raw.ts'
import { messageBytes } from './msgr2/session.ts'

export class NetCounts {
  receivedMessages = 0
  /** Payload bytes of messages, without the overhead of framing and encryption. */
  receivedBytes = 0
  sentMessages = 0
  sentBytes = 0
  /** Connections that have been opened, by either side. */
  connections = 0
  /** The number of sockets dropped for a handshake timeout, and for an idle timeout. */
  readyTimeouts = 0
  idleTimeouts = 0

  countReceived(message: RawMessage): void {
    this.receivedMessages += 1
    this.receivedBytes += messageBytes(message)
  }

  countSent(message: RawMessage): void {
    this.sentMessages += 1
    this.sentBytes += messageBytes(message)
  }
}
