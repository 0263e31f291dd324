/** Redacts the secrets in messages and commands; see redact.ts. Base64 cephx keys are left to `redactKeyTexts`. */
import * as E from 'fp-ts/lib/Either.js'
import { readJson } from '#base/loose-json.ts'
import { encodingOf, textOf, wireBytes, wireLength } from '#base/text.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { decodeMessage, type Message } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { SECRET_NAME } from '#monitor/operator/log/secret-argument.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { hasTextAt, findStringEnd, findStringField } from './json-fields.ts'
import {
  redactInStoredValue,
  redactInTransaction,
  redactKey,
  redactKeyTexts,
  redactRange,
  isHiddenKeyAt,
} from './redact.ts'
import { commandRedaction } from './redact-argument.ts'
import { PLACEHOLDER, redactEncodedSettings } from './redact-option.ts'

const MAY_BE_SECRET = new RegExp(`config|inject|tell|${SECRET_NAME.source}`, 'i')

/** A quick check of whether `redactInMessage` might find a secret; false for most messages. */
export const mayHaveSecret = (message: Message): boolean => {
  switch (message._tag) {
    case 'MMonPaxos':
      return message.values.size > 0
    case 'MMonCommand':
      return message.data.length > 0 || message.cmd.length > 1 || MAY_BE_SECRET.test(message.cmd[0] ?? '')
    default:
      return true
  }
}

/** Decoded buffers are views of `raw.front`; returns the corresponding part of the copy `front`. */
const viewInCopy = (front: Buffer, raw: RawMessage, view: Buffer): Buffer => {
  const offset = view.byteOffset - raw.front.byteOffset
  return view.length === 0 ? view : front.subarray(offset, offset + view.length)
}

const redactValue = (value: Buffer): void => {
  if (value.length > 0 && !redactInTransaction(value)) value.fill(PLACEHOLDER)
}

/** Redacts the secrets in `copy`, which is a copy of the bytes of `raw`. `message` is the decoded form of `raw`. */
export const redactInMessage = (message: Message, raw: RawMessage, copy: Segments): void => {
  const inCopy = (view: Buffer): Buffer => viewInCopy(copy.front, raw, view)
  switch (message._tag) {
    case 'MMonPaxos':
      for (const value of message.values.values()) redactValue(inCopy(value))
      return
    case 'MMonSync':
      redactValue(inCopy(message.chunk))
      return
    case 'MMonUsedPendingKeys':
      for (const { key } of message.used.values()) redactKey({ ...key, secret: inCopy(key.secret) })
      return
    case 'MForward':
    case 'MRoute': {
      const inner = message.embedded?.message
      if (inner !== undefined) redactInRaw(inner, { front: inCopy(inner.front), data: inCopy(inner.data) })
      return
    }
    case 'MConfig':
      redactEncodedSettings(new Reader(copy.front))
      return
    case 'MKVData':
      for (const [key, value] of message.data) if (value) redactInStoredValue(KV_PREFIX, key, inCopy(value))
      return
    case 'MCommandReply':
    case 'MMgrCommandReply':
      redactReply(message.text, copy)
      return
    case 'MMonCommandAck':
      if (commandRedaction(wireBytes(message.cmd.join(''))).isForeign) redactReply(message.text, copy)
      redactInPieces(message.cmd, copy)
      return
    case 'MMonCommand':
    case 'MCommand':
      // The most frequent command is not decoded.
      if (message.cmd.length === 1 && hasHiddenValue(copy.front)) redactInCommand(copy)
      else redactInPieces(message.cmd, copy)
      return
    default:
  }
}

type Segments = Pick<RawMessage, 'front' | 'data'>

const redactReply = (text: string, { front, data }: Segments): void => {
  const offset = front.indexOf(toBytes((w) => w.string(text))) + Uint32Array.BYTES_PER_ELEMENT
  redactRange(front, offset, offset + wireLength(text))
  data.fill(PLACEHOLDER)
}

/** Like `redactInMessage`, for a message that is not decoded yet. */
export const redactInRaw = (raw: RawMessage, copy: Segments): void => {
  const message = decodeMessage(raw)
  if (E.isRight(message)) redactInMessage(message.right, raw, copy)
}

const DISK_KEY_ARGUMENT = /(dmcrypt_key=)(\S*)/g

/** Whether the value, input and output of the command with this JSON text must be redacted. */
export const hasHiddenValue = (text: Buffer): boolean => {
  let offset = findStringField(text, 'prefix')
  while (offset >= 0 && !hasTextAt(text, offset, 'config-key '))
    offset = findStringField(text, 'prefix', offset)
  if (offset < 0) return false
  const key = findStringField(text, 'key')
  return key < 0 || isHiddenKeyAt(text, key, text.length)
}

/** Redacts a command in place. `front` contains the command's text, and `data` is its input or its output. */
const redactInCommand = ({ front, data }: Segments): void => {
  if (hasHiddenValue(front)) {
    redactFields(front, 'val')
    redactRange(data, 0, data.length)
  } else
    asOneBytePerCharacter(data, (bytes) => {
      redactInInput(bytes)
      commandRedaction(front).apply(bytes)
    })
}

/** Redacted copies of the strings that form a command's text, and of its input or output. */
export const redactCommand = (
  cmd: readonly string[],
  original: Buffer,
): { readonly pieces: readonly Buffer[]; readonly data: Buffer } => {
  const pieces = cmd.map(wireBytes)
  const [front, data] = [Buffer.concat(pieces), Buffer.from(original)]
  redactInCommand({ front, data })
  let offset = 0
  return { pieces: pieces.map(({ length }) => front.subarray(offset, (offset += length))), data }
}

/**
 * Redacts a command, which may consist of several strings. In the message each string is preceded by its length, and a value may span strings.
 */
const redactInPieces = (cmd: readonly string[], copy: Segments): void => {
  const { pieces, data } = redactCommand(cmd, copy.data)
  const offset = copy.front.lastIndexOf(toBytes((w) => w.array(cmd, (out, piece) => out.string(piece))))
  copy.front.set(
    toBytes((w) => w.array(pieces, (out, piece) => out.blob(piece))),
    offset,
  )
  copy.data.set(data)
}

// Redacts a command's input. `osd new` takes the key of an encrypted disk, which becomes a `config-key` value.
const redactInInput = (input: Buffer): void => {
  redactKeyTexts(input)
  if (!input.includes('dmcrypt_key')) return
  redactFields(input, 'dmcrypt_key')
  for (const { index, 1: name = '', 2: value = '' } of input.toString('latin1').matchAll(DISK_KEY_ARGUMENT))
    input.fill(PLACEHOLDER, index + name.length, index + name.length + value.length)
}

/**
 * Redacts the JSON string fields called `name`. The replacement has the length of the unescaped value, and is padded with spaces after its
 * quote.
 */
const redactFields = (bytes: Buffer, name: string): void => {
  for (let offset = findStringField(bytes, name); offset >= 0;) {
    const stringEnd = findStringEnd(bytes, offset)
    if (stringEnd === undefined) return
    const { end } = stringEnd
    if (stringEnd.hasEscapes) {
      const redacted = PLACEHOLDER.repeat(valueLength(bytes.subarray(offset - 1, end + 1)))
      bytes.write(`${redacted}"`.padEnd(end + 1 - offset), offset, 'latin1')
    } else redactRange(bytes, offset, end)
    offset = findStringField(bytes, name, end + 1)
  }
}

const valueLength = (quoted: Buffer): number => {
  const value = readJson(textOf(quoted))
  return E.isRight(value) && typeof value.right === 'string' ? wireLength(value.right) : 0
}

/** Calls `hide` with one byte per character, because input may be UTF-16: see `fileText` in base/text.ts. */
const asOneBytePerCharacter = (input: Buffer, hide: (bytes: Buffer) => void): void => {
  const lowByteOffset = ['utf-16le', 'utf-16be'].indexOf(encodingOf(input))
  if (lowByteOffset < 0) {
    hide(input)
    return
  }
  const lowBytes = Buffer.from(input.filter((_, offset) => offset % 2 === lowByteOffset))
  hide(lowBytes)
  for (const [i, byte] of lowBytes.entries()) input[2 * i + lowByteOffset] = byte
}
