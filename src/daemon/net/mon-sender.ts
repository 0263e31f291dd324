/**
 * Orders sends after writes: a message to a peer monitor is sent only when every durable write that was issued before it is on disk.
 * Messages keep their order.
 *
 * Messages also wait while more than UNWRITTEN_BYTES_MAX are not written yet, durable or not. Thus, during a store sync, this monitor
 * requests data only as fast as it can write.
 */
import type { Message } from '#ceph/message/message.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'

/** Hands an encoded message to the messenger. */
export type Send = () => void

/**
 * Whether a message may be delayed to share a socket write with the next message. Only a LEASE_ACK may: the leader's timeout for it is
 * seconds long, and an ACCEPT usually follows at once.
 */
export const canWait = (message: Message): boolean =>
  message._tag === 'MMonPaxos' && message.op === PAXOS_OP.LEASE_ACK

export const UNWRITTEN_BYTES_MAX = 4 << 20

/**
 * While this many probes and pings wait, further ones, and the replies to them, are dropped. Peers repeat them for as long as this
 * monitor's disk hangs. Each has at most the size of a monmap.
 */
export const DEFERRED_PROBES_MAX = 1024

/** A ping with padding carries a message of our own, which nobody repeats. */
const isRepeated = (message: Message): boolean =>
  message._tag === 'MMonProbe' || (message._tag === 'MMonPing' && message.padding === undefined)

/** The fields of a `Write` effect that the sender needs. */
interface OrderedWrite {
  readonly write: number
  readonly durable: boolean
  readonly transaction: { readonly bytes: bigint }
}

export class MonSender {
  private readonly unwrittenBytesMax: number
  /** Unfinished writes, in ascending order. Messages wait for the writes that have `holds` set. */
  private pending: { readonly write: number; readonly bytes: number; holds: boolean }[] = []
  /** Deferred messages. Each waits for the write `after` and all earlier writes. */
  private deferredSends: { readonly after: number; readonly send: Send; readonly isProbe: boolean }[] = []
  private deferredProbes = 0

  constructor(unwrittenBytesMax = UNWRITTEN_BYTES_MAX) {
    this.unwrittenBytesMax = unwrittenBytesMax
  }

  writeIssued({ write, durable, transaction }: OrderedWrite): void {
    this.pending.push({ write, bytes: Number(transaction.bytes), holds: durable })
    // Messages wait only until the unwritten bytes are within the limit. Waiting for all writes could outlast the timeout of a store sync.
    let unwrittenBytes = 0
    const excess = this.pending.findLast(({ bytes }) => (unwrittenBytes += bytes) > this.unwrittenBytesMax)
    if (excess !== undefined) excess.holds = true
  }

  /** Sends immediately, or once all pending writes that hold back messages have completed. */
  post(send: Send, message: Message): void {
    const after = this.pending.findLast(({ holds }) => holds)?.write
    if (after === undefined) return void send()
    const isProbe = isRepeated(message)
    if (isProbe && this.deferredProbes >= DEFERRED_PROBES_MAX) return
    if (isProbe) this.deferredProbes++
    this.deferredSends.push({ after, send, isProbe })
  }

  /** Called when a write, durable or not, and all writes before it have completed. */
  writeDone(write: number): void {
    this.pending = this.pending.filter((entry) => entry.write > write)
    const ready = this.deferredSends.filter(({ after }) => after <= write)
    if (ready.length === 0) return
    this.deferredSends = this.deferredSends.filter(({ after }) => after > write)
    this.deferredProbes -= ready.filter(({ isProbe }) => isProbe).length
    for (const { send } of ready) send()
  }
}
