/** Converts the messenger's raw messages to typed messages and back. */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import type { DecodeError } from '../codec/error.ts'
import { Reader } from '../codec/reader.ts'
import { toBytes } from '../codec/writer.ts'
import type { MessageCodec } from './codec.ts'
import type { RawMessage } from './raw.ts'
import { MESSAGE_TABLE } from './table.ts'

/** A message of a type that is not in the table: not decoded. */
interface UnknownMessage {
  readonly _tag: 'UnknownMessage'
  readonly raw: RawMessage
}

type KnownMessage = ReturnType<(typeof MESSAGE_TABLE)[number]['decode']>

/** Closed union of all messages; `_tag` is Ceph's class name. */
export type Message = KnownMessage | UnknownMessage

// Each codec's `encode` accepts only its own message, so the codecs of the table have no common type. The widening is
// sound because a codec is selected by the name or the type number of the message.
type AnyCodec = MessageCodec<KnownMessage>
const CODECS = MESSAGE_TABLE as unknown as readonly AnyCodec[]
const BY_TYPE: ReadonlyMap<number, AnyCodec> = new Map(CODECS.map((codec) => [codec.type, codec]))
const BY_NAME: ReadonlyMap<string, AnyCodec> = new Map(CODECS.map((codec) => [codec.name, codec]))

const EMPTY_MIDDLE = Buffer.alloc(0)
const VERSION_FIRST = 1

/**
 * Decodes `raw`; buffers in the result are views of the input. Bytes after the last field, from a newer sender, are ignored.
 *
 * Errors: Incompatible when the message's compat version is newer than our version; BadValue when the
 *         sender's version is older than any that we read; otherwise the error from decoding the fields.
 * Source: ceph src/msg/Message.cc decode_message.
 */
export const decodeMessage = (raw: RawMessage): E.Either<DecodeError, Message> => {
  const codec = BY_TYPE.get(raw.type)
  if (codec === undefined) return E.right({ _tag: 'UnknownMessage', raw })
  if (raw.compat > codec.version)
    return E.left({ _tag: 'Incompatible', at: 0, compat: raw.compat, supported: codec.version })
  // The Linux kernel client sends version 0 for a message of which it knows only one version.
  const version = Math.max(raw.version, VERSION_FIRST)
  if (version < codec.oldest)
    return E.left({ _tag: 'BadValue', at: 0, what: `${codec.name} version ${raw.version}` })
  const r = new Reader(raw.front)
  return r.done(codec.decode(r, { version, data: raw.data }))
}

/** Encodes `message` for the messenger; `tid` is the request's transaction id in a reply, and 0 otherwise. */
export const encodeMessage = (message: Message, { tid }: { readonly tid: bigint }): RawMessage => {
  if (message._tag === 'UnknownMessage') return { ...message.raw, seq: 0n, tid }
  const codec = expectDefined(BY_NAME.get(message._tag), `a codec of ${message._tag}`)
  const version = codec.versionOf?.(message) ?? codec.version
  return {
    seq: 0n,
    tid,
    type: codec.type,
    priority: codec.priority,
    version,
    compat: Math.min(codec.compat, version),
    front: toBytes((w) => codec.encode(w, message)),
    middle: EMPTY_MIDDLE,
    data: codec.data(message),
  }
}
