/**
 * The connecting side of the legacy protocol for tests, as clients and kernels speak it: the bytes are built here, field by
 * field, so that any of them can be wrong.
 */
import { connect, type Socket } from 'node:net'
import * as E from 'fp-ts/lib/Either.js'
import type { AuthClient } from '#ceph/auth/contract.ts'
import { encodeLegacyAddr, entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE, encodeEntityName, type EntityName } from '#ceph/codec/type/entity-name.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { MAuthReply } from '#ceph/message/auth.ts'
import { decodeMessage, encodeMessage, type Message } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { ByteQueue } from '#io/net/byte-queue.ts'
import { FRAME_BYTES_MAX } from '#io/net/limit.ts'
import { describeStreamError } from '#io/net/msgr1/stream-error.ts'
import { createUnitReader, writeUnit, type Unit } from '#io/net/msgr1/unit.ts'
import { messageFrame, type ReadyFrame } from '#io/net/ready-frame.ts'

/** The features of Linux 5.11 and later. */
export const KERNEL_FEATURES = 0x2f018fb87aa4aafen
const SERVER_BANNER_BYTES = 281
const REPLY_BYTES = 26
const SEQ_BYTES = 8
const REPLY_SEQ = 13

export const legacyBanner = (addr = entityAddr('legacy', '0.0.0.0', 0, 4242)): Buffer =>
  toBytes((w) => {
    w.latin1('ceph v027')
    encodeLegacyAddr(w, addr)
  })

export interface ConnectFields {
  readonly features: bigint
  readonly hostType: number
  readonly connectSeq: number
  readonly protocol: number
  /** The length that the message declares, which may differ from that of `authorizer`. */
  readonly authorizerBytes: number
  readonly authorizer: Buffer
}

export const legacyConnect = (fields: Partial<ConnectFields> = {}): Buffer =>
  toBytes((w) => {
    const { authorizer = Buffer.alloc(0) } = fields
    w.u64(fields.features ?? KERNEL_FEATURES)
    w.u32(fields.hostType ?? ENTITY_TYPE.client)
    w.u32(1)
    w.u32(fields.connectSeq ?? 0)
    w.u32(fields.protocol ?? 15)
    w.u32(authorizer.length > 0 ? 2 : 0)
    w.u32(fields.authorizerBytes ?? authorizer.length)
    w.u8(1)
    w.raw(authorizer)
  })

export const unitBytes = (frame: ReadyFrame, num = -1n): Buffer => {
  const out: Buffer[] = []
  writeUnit(frame, { type: ENTITY_TYPE.client, num }, out)
  return Buffer.concat(out)
}

export class LegacySession {
  readonly socket: Socket
  private readonly bytes = new ByteQueue()
  private readonly nextUnit = createUnitReader()
  private readonly arrived: (() => void)[] = []
  private ended = false
  private seq = 0n
  /** Sequence number of the last received message; the numbers have no gaps. */
  private inSeq = 0n

  constructor(port: number) {
    this.socket = connect(port, '127.0.0.1')
    this.socket
      .on('data', (chunk: Buffer) => {
        this.bytes.push(chunk)
        this.wake()
      })
      .on('error', () => undefined)
      .on('close', () => {
        this.ended = true
        this.wake()
      })
  }

  /** Opens a connection: sends everything that precedes the first message, and reads the replies. */
  static async open(port: number, fields: Partial<ConnectFields> = {}): Promise<LegacySession> {
    const session = new LegacySession(port)
    session.socket.write(Buffer.concat([legacyBanner(), legacyConnect(fields)]))
    const reply = await session.reply()
    if (reply.readUInt8(0) !== REPLY_SEQ) throw new Error(`refused with tag ${reply.readUInt8(0)}`)
    await session.take(SEQ_BYTES)
    session.socket.write(Buffer.alloc(SEQ_BYTES))
    return session
  }

  /** The reply to CONNECT, after the banner. */
  async reply(): Promise<Buffer> {
    await this.take(SERVER_BANNER_BYTES)
    return this.take(REPLY_BYTES)
  }

  send(message: RawMessage, seq = ++this.seq): void {
    this.seq = seq
    this.socket.write(unitBytes(messageFrame({ ...message, seq }, 0n)))
  }

  say(message: Message, tid = 0n): void {
    this.send(encodeMessage(message, { tid }))
  }

  async next(): Promise<Unit> {
    for (;;) {
      const unit = this.nextUnit(this.bytes, FRAME_BYTES_MAX)
      if (E.isLeft(unit)) throw new Error(describeStreamError(unit.left))
      if (unit.right !== undefined) return this.counted(unit.right)
      await this.more()
    }
  }

  /** The next message that is a `tag`; others are skipped. */
  async message<Tag extends Message['_tag']>(tag: Tag): Promise<Extract<Message, { readonly _tag: Tag }>> {
    for (;;) {
      const unit = await this.next()
      if (unit._tag !== 'MESSAGE') continue
      const message = decodeMessage(unit.message)
      if (E.isLeft(message)) throw new Error(`message of type ${unit.message.type} cannot be decoded`)
      if (message.right._tag === tag) return message.right as Extract<Message, { readonly _tag: Tag }>
    }
  }

  /** Logs in as librados and kernels do; returns the last reply. */
  async logIn(entityName: EntityName, client: AuthClient, globalId = 0n): Promise<MAuthReply> {
    const hello = toBytes((w) => {
      w.u8(1)
      w.array([1, 2], (item, method) => item.u32(method))
      encodeEntityName(w, entityName)
      w.u64(globalId)
    })
    const challenge = await this.ask(0, hello)
    if (challenge.result !== 0) return challenge
    const proof = client.more(challenge.payload)
    if (E.isLeft(proof)) throw new Error(proof.left._tag)
    return this.ask(challenge.protocol, proof.right.payload)
  }

  async ask(protocol: number, payload: Buffer): Promise<MAuthReply> {
    this.say({ _tag: 'MAuth', version: 0n, protocol, payload, monmapEpoch: 0 })
    return this.message('MAuthReply')
  }

  /** Resolves when the other side has closed the socket. */
  async closed(): Promise<void> {
    while (!this.ended) await this.wait()
  }

  private counted(unit: Unit): Unit {
    if (unit._tag !== 'MESSAGE') return unit
    if (unit.message.seq !== this.inSeq + 1n)
      throw new Error(`message ${unit.message.seq} follows ${this.inSeq}`)
    this.inSeq = unit.message.seq
    return unit
  }

  private async take(count: number): Promise<Buffer> {
    while (this.bytes.length < count) await this.more()
    return this.bytes.take(count)
  }

  private async more(): Promise<void> {
    if (this.ended) throw new Error('the socket was closed')
    await this.wait()
  }

  private wait(): Promise<void> {
    return new Promise((resolve) => this.arrived.push(resolve))
  }

  private wake(): void {
    for (const resolve of this.arrived.splice(0)) resolve()
  }
}
