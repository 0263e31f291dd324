/**
 * The client side of the msgr v1 handshake with a monitor; accept.ts has its grammar. The connection opens without authentication, and
 * the client logs in afterwards.
 *
 * Source: ceph src/msg/async/ProtocolV1.cc handle_server_banner_and_identify, handle_connect_reply_2.
 */
import { Reader } from '#ceph/codec/reader.ts'
import {
  decodeLegacyAddr,
  encodeLegacyAddr,
  type EntityAddr,
  LEGACY_ADDR_BYTES,
} from '#ceph/codec/type/entity-addr.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import type { Socket } from '../system.ts'
import { FLAG_LOSSY, MAGIC, MONC_PROTOCOL_VERSION, REPLY_TAG, SEQ_BYTES } from './accept.ts'
import { type UnitHandler, UnitLink, type UnitLinkOptions } from './unit-link.ts'
import { SERVER_BANNER_BYTES } from './upgrade.ts'

const REPLY_BYTES = 26

interface LegacyClient {
  readonly features: bigint
  /** Returns our address, given the one that the monitor sees. */
  readonly ownAddr: (seen: EntityAddr) => EntityAddr
  /** The connection is open; `features` are those that both sides support. */
  readonly opened: (features: bigint) => void
}

export class DialledLink extends UnitLink {
  private readonly client: LegacyClient
  private readonly ownType: number
  private phase: 'BANNER' | 'REPLY' | 'OPEN' = 'BANNER'

  constructor(socket: Socket, options: UnitLinkOptions<UnitHandler>, client: LegacyClient) {
    super(socket, options)
    this.client = client
    this.ownType = options.src().type
  }

  protected readOne(): boolean {
    if (this.phase === 'OPEN') return this.readUnit()
    return this.phase === 'BANNER' ? this.readBanner() : this.readReply()
  }

  private readBanner(): boolean {
    const { bytes, client } = this
    if (bytes.length < MAGIC.length) return false
    if (!bytes.peek(MAGIC.length).equals(MAGIC)) return this.refuse('peer does not speak msgr v1')
    if (bytes.length < SERVER_BANNER_BYTES) return false
    const seen = decodeLegacyAddr(new Reader(bytes.take(SERVER_BANNER_BYTES).subarray(-LEGACY_ADDR_BYTES)))
    this.write(
      toBytes((w) => {
        w.raw(MAGIC)
        encodeLegacyAddr(w, client.ownAddr(seen))
        w.u64(client.features)
        // The host type, global_seq, connect_seq, protocol version, and the protocol and length of an absent authorizer.
        for (const field of [this.ownType, 1, 0, MONC_PROTOCOL_VERSION, 0, 0]) w.u32(field)
        w.u8(FLAG_LOSSY)
      }),
    )
    this.phase = 'REPLY'
    return true
  }

  private readReply(): boolean {
    const { bytes, client } = this
    if (bytes.length < REPLY_BYTES) return false
    const reply = new Reader(bytes.peek(REPLY_BYTES))
    const [tag, features] = [reply.u8(), reply.u64()]
    if (tag === REPLY_TAG.FEATURES)
      return this.refuse(`the peer requires features 0x${(features & ~client.features).toString(16)}`)
    if (tag !== REPLY_TAG.SEQ) return this.refuse(`the peer has refused the connection with tag ${tag}`)
    if (bytes.length < REPLY_BYTES + SEQ_BYTES) return false
    bytes.take(REPLY_BYTES + SEQ_BYTES)
    this.write(Buffer.alloc(SEQ_BYTES))
    this.phase = 'OPEN'
    client.opened(features & client.features)
    return true
  }

  private refuse(reason: string): false {
    this.failLink(reason)
    return false
  }
}
