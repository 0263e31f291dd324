/** A message as the messenger carries it: header fields and up to three payload segments, not yet decoded. */
export interface RawMessage {
  /** Sequence number within the connection, from 1; 0 before the messenger has assigned it. */
  readonly seq: bigint
  /** The sender's transaction id for a request; the reply repeats it. */
  readonly tid: bigint
  readonly type: number
  /** 64 low, 127 default, 196 high, 255 highest. */
  readonly priority: number
  /** The encoding version; `compat` is the oldest decoder version that can read the message. */
  readonly version: number
  readonly compat: number
  readonly front: Buffer
  readonly middle: Buffer
  readonly data: Buffer
}

export const PRIORITY = { low: 64, default: 127, high: 196, highest: 255 } as const
