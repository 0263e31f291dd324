/**
 * The replies to the client writes that a Paxos value commits. The store has one entry for each value that has such replies.
 *
 * Grammar: replies          = versioned 1/1 { array of RememberedReply }
 *          RememberedReply  = u64 high half of id, u64 low half of id, i32 code, string text, blob data
 */
import { copyOf } from '#base/unshared.ts'
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'

export interface RememberedReply {
  /** Identifies the request; 128 bits. */
  readonly id: bigint
  /** 0 or a negative errno. */
  readonly code: number
  readonly text: string
  readonly data: Buffer
}

const HALF_BITS = 64n

export const decodeRememberedReply = (r: Reader): RememberedReply => ({
  id: (r.u64() << HALF_BITS) | r.u64(),
  code: r.i32(),
  text: r.string(),
  data: copyOf(r.blob()),
})

export const encodeRememberedReply = (w: Writer, reply: RememberedReply): void => {
  w.u64(reply.id >> HALF_BITS)
  w.u64(BigInt.asUintN(Number(HALF_BITS), reply.id))
  w.i32(reply.code)
  w.string(reply.text)
  w.blob(reply.data)
}

export const decodeRememberedReplies = (r: Reader): readonly RememberedReply[] =>
  r.versioned(1, () => r.array(decodeRememberedReply))

export const encodeRememberedReplies = (w: Writer, replies: readonly RememberedReply[]): void =>
  w.versioned(1, 1, () => w.array(replies, encodeRememberedReply))
