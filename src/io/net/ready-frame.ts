/** The frames of an established connection, which are the same for lossy and lossless connections. */
import type { RawMessage } from '#ceph/message/raw.ts'
import type { Frame } from './msgr2/frame.ts'
import { MESSAGE_FLAGS, type MessageFrame } from './msgr2/message-frame.ts'

/** Frames that may arrive on an established connection. */
export type ReadyFrame = Extract<
  Frame,
  { readonly _tag: 'MESSAGE' | 'ACK' | 'KEEPALIVE2' | 'KEEPALIVE2_ACK' }
>

const READY_TAGS: ReadonlySet<Frame['_tag']> = new Set(['MESSAGE', 'ACK', 'KEEPALIVE2', 'KEEPALIVE2_ACK'])

export const isReadyFrame = (frame: Frame): frame is ReadyFrame => READY_TAGS.has(frame._tag)

/** Wraps a message in a frame that also acknowledges all messages up to `ackSeq`. */
export const messageFrame = (message: RawMessage, ackSeq: bigint): MessageFrame => ({
  _tag: 'MESSAGE',
  message,
  ackSeq,
  flags: MESSAGE_FLAGS,
})
