/**
 * The replies to the client writes that a Paxos value commits. The store has one entry for each value that has such replies.
 *
 * Grammar: replies          = versioned 1/1 { array of RememberedReply }
 *          RememberedReply  = u64 high half of id, u64 low half of id, i32 code, string text, blob data
 */
import { copyOf } from '../../base/unshared.ts'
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

const HALF = 64n

export const decodeRememberedReply = (r: Reader): RememberedReply => ({
  id: (r.u64() << HALF) | r.u64(),
  code: r.i32(),
  text: r.string(),
  data: copyOf(r.blob()),
})

export const encodeRememberedReply = (w: Writer, answer: RememberedReply): void => {
  w.u64(answer.id >> HALF)
  w.u64(BigInt.asUintN(Number(HALF), answer.id))
  w.i32(answer.code)
  w.string(answer.text)
  w.blob(answer.data)
}

export const decodeRememberedReplies = (r: Reader): readonly RememberedReply[] =>
  r.versioned(1, () => r.array(decodeRememberedReply))

export const encodeRememberedReplies = (w: Writer, answers: readonly RememberedReply[]): void =>
  w.versioned(1, 1, () => w.array(answers, encodeRememberedReply))
