/** A client of one simulated monitor: what it sends, and what it has been sent. */
import type { Message } from '#ceph/message/message.ts'

type Tag = Message['_tag']
type Of<T extends Tag> = Extract<Message, { readonly _tag: T }>

export class SimulatedClient {
  readonly mon: number
  readonly connection: number
  readonly received: { readonly message: Message; readonly tid: bigint }[] = []
  /** Why the connection was closed; undefined while it is open. */
  closed: string | undefined
  private readonly deliver: (message: Message, tid: bigint) => void
  private readonly fsid: string
  private nextTid = 1n

  constructor(mon: number, connection: number, fsid: string, deliver: SimulatedClient['deliver']) {
    this.mon = mon
    this.connection = connection
    this.fsid = fsid
    this.deliver = deliver
  }

  /** Sends a message; returns its tid. A request that is sent again keeps its tid. */
  send(message: Message, tid = this.nextTid++): bigint {
    if (this.closed === undefined) this.deliver(message, tid)
    return tid
  }

  command(fields: Readonly<Record<string, unknown>>, tid?: bigint): bigint {
    return this.commandText(JSON.stringify(fields), Buffer.alloc(0), tid)
  }

  /** A command as some client may write it, with the input of `-i`. */
  commandText(text: string, data: Buffer = Buffer.alloc(0), tid?: bigint): bigint {
    return this.send({ _tag: 'MMonCommand', version: 0n, fsid: this.fsid, cmd: [text], data }, tid)
  }

  setKey(key: string, val: string, tid?: bigint): bigint {
    return this.command({ prefix: 'config-key set', key, val }, tid)
  }

  getKey(key: string, tid?: bigint): bigint {
    return this.command({ prefix: 'config-key get', key }, tid)
  }

  subscribe(what: string, start: bigint, onetime = false): bigint {
    return this.send({ _tag: 'MMonSubscribe', what: new Map([[what, { start, onetime }]]), hostname: 'h' })
  }

  /** All messages of a kind, in the order in which they came. */
  all<T extends Tag>(tag: T): readonly Of<T>[] {
    return this.received.flatMap(({ message }) => (message._tag === tag ? [message as Of<T>] : []))
  }

  /** The replies to a command; more than one is a bug. */
  replies(tid: bigint): readonly Of<'MMonCommandAck'>[] {
    return this.received
      .filter((one) => one.tid === tid)
      .map(({ message }) => message)
      .filter((message) => message._tag === 'MMonCommandAck')
  }
}
