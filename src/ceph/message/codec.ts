/**
 * The codec that every message's file defines: the message's type number, its versions, and how its segments are read and written.
 *
 * A message and its codec share one name, Ceph's class name: the TypeScript type is the decoded message, the constant its codec.
 */
import type { Reader } from '../codec/reader.ts'
import type { Writer } from '../codec/writer.ts'
import { PRIORITY } from './raw.ts'

/** The header version and the data segment, which a decoder may need besides the front segment. */
export interface Envelope {
  /** The sender's version of the encoding: at least the codec's `oldest`. */
  readonly version: number
  readonly data: Buffer
}

export interface MessageCodec<M extends { readonly _tag: string }> {
  readonly name: M['_tag']
  readonly type: number
  /** The version that is written (HEAD_VERSION). A received message's compat version must not exceed it. */
  readonly version: number
  /** The oldest decoder version that can read the written encoding (COMPAT_VERSION). */
  readonly compat: number
  /** The oldest version that can be decoded. */
  readonly oldest: number
  /** The version that is written, for a message whose meaning depends on its version. */
  readonly versionOf?: (message: M) => number
  readonly priority: number
  readonly decode: (r: Reader, envelope: Envelope) => M
  /** Writes the front segment. */
  readonly encode: (w: Writer, message: M) => void
  /** The data segment. */
  readonly data: (message: M) => Buffer
}

type CodecFields<M extends { readonly _tag: string }> = Pick<
  MessageCodec<M>,
  'name' | 'type' | 'version' | 'decode' | 'encode'
> &
  Partial<MessageCodec<M>>

const NO_DATA = Buffer.alloc(0)

/**
 * Creates a codec, with defaults for the missing fields: `compat` and `oldest` are `version`, there is no data segment, and the
 * priority is the default for messages that a monitor sends.
 *
 * Source: ceph src/msg/Message.cc Message::encode (compat), src/ceph_mon.cc (default send priority).
 */
export const messageCodec = <M extends { readonly _tag: string }>(
  fields: CodecFields<M>,
): MessageCodec<M> => ({
  compat: fields.version,
  oldest: fields.version,
  priority: PRIORITY.high,
  data: () => NO_DATA,
  ...fields,
})
