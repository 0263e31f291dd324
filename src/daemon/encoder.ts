/** Caches encodings: the last message, and any large message, is not encoded again when it is sent again with the same tid. */
import { encodeMessage, type Message } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { BULK_BYTES_MIN } from '#io/net/outgoing.ts'

export class Encoder {
  /** The encodings of large messages. Services send the same message object to all subscribers of the same maps. */
  private readonly largeEncodings = new WeakMap<Message, RawMessage>()
  private last: { readonly message: Message; readonly raw: RawMessage } | undefined

  encode(message: Message, tid: bigint): RawMessage {
    const cachedRaw = this.last?.message === message ? this.last.raw : this.largeEncodings.get(message)
    const raw = cachedRaw?.tid === tid ? cachedRaw : encodeMessage(message, { tid })
    if (raw !== cachedRaw && raw.front.length >= BULK_BYTES_MIN) this.largeEncodings.set(message, raw)
    this.last = { message, raw }
    return raw
  }
}
