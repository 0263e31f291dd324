/** Stand-ins for the secrets in messages and commands; see stand-in.ts. Keys as text are left to `hideKeyTexts`. */
import * as E from 'fp-ts/lib/Either.js'
import { readJson } from '../base/loose-json.ts'
import { textOf, wireBytes, wireLength } from '../base/text.ts'
import { decodeMessage, type Message } from '../message/message.ts'
import type { RawMessage } from '../message/raw.ts'
import { HIDDEN, hideInTransaction, hideKey, hideKeyTexts, isHiddenKey } from './stand-in.ts'

/** False for most messages, in which `hideInMessage` would find nothing. */
export const mayHaveSecret = (message: Message): boolean => {
  switch (message._tag) {
    case 'MMonPaxos':
      return message.values.size > 0
    case 'MMonCommand':
      return (
        message.data.length > 0 || message.cmd.length > 1 || message.cmd[0]?.includes('config-key') === true
      )
    default:
      return true
  }
}

/** Changes `copy`, a copy of the bytes of `raw`, of which `message` is the decoded form. */
export const hideInMessage = (message: Message, raw: RawMessage, copy: Segments): void => {
  // Decoded buffers are views of `raw.front`.
  const copyOf = (view: Buffer): Buffer => {
    const at = view.byteOffset - raw.front.byteOffset
    return view.length === 0 ? view : copy.front.subarray(at, at + view.length)
  }
  const hideValue = (view: Buffer): void => {
    const value = copyOf(view)
    if (value.length > 0 && !hideInTransaction(value)) value.fill(HIDDEN)
  }
  switch (message._tag) {
    case 'MMonPaxos':
      for (const value of message.values.values()) hideValue(value)
      return
    case 'MMonSync':
      hideValue(message.chunk)
      return
    case 'MMonUsedPendingKeys':
      for (const { key } of message.used.values()) hideKey({ ...key, secret: copyOf(key.secret) })
      return
    case 'MForward':
    case 'MRoute': {
      const inner = message.embedded?.message
      if (inner !== undefined) hideInRaw(inner, { front: copyOf(inner.front), data: copyOf(inner.data) })
      return
    }
    case 'MMonCommand':
    case 'MMonCommandAck':
    case 'MCommand':
      hideInCommand(message.cmd.join(''), copy)
      return
    default:
  }
}

type Segments = Pick<RawMessage, 'front' | 'data'>

/** The same for a message that is not decoded yet. */
export const hideInRaw = (raw: RawMessage, copy: Segments): void => {
  const message = decodeMessage(raw)
  if (E.isRight(message)) hideInMessage(message.right, raw, copy)
}

const CONFIG_KEY_COMMAND = /"prefix"\s*:\s*"config-key /
const KEY_FIELD = /"key"\s*:\s*"([^"]*)/
const VALUE_FIELD = /("val"\s*:\s*)("[^"\\]*(?:\\[^][^"\\]*)*")/g
const DISK_KEY_FIELD = /("dmcrypt_key"\s*:\s*)("[^"\\]*(?:\\[^][^"\\]*)*")/g
const DISK_KEY_WORD = /(dmcrypt_key=)(\S*)/g

/** Whether the value of the command with this text, its input and its output get stand-ins. */
export const hasHiddenValue = (text: string): boolean =>
  CONFIG_KEY_COMMAND.test(text) && isHiddenKey(KEY_FIELD.exec(text)?.[1] ?? '')

/** `front` contains the command's text, and `data` is its input or its output. */
export const hideInCommand = (text: string, { front, data }: Segments): void => {
  if (hasHiddenValue(text)) {
    hideFields(front, VALUE_FIELD)
    data.fill(HIDDEN)
  } else if (data.length > 0) asOneBytePerCharacter(data, hideInInput)
}

/** The text of a command with a stand-in for its value. */
export const hiddenText = (text: string): string => {
  const front = wireBytes(text)
  hideInCommand(text, { front, data: Buffer.alloc(0) })
  return textOf(front)
}

// `osd new` takes the key of an encrypted disk, which becomes a value of `config-key`.
const hideInInput = (input: Buffer): void => {
  hideKeyTexts(input)
  if (!input.includes('dmcrypt_key')) return
  hideFields(input, DISK_KEY_FIELD)
  for (const { index, 1: name = '', 2: value = '' } of input.toString('latin1').matchAll(DISK_KEY_WORD))
    input.fill(HIDDEN, index + name.length, index + name.length + value.length)
}

/** A string with escapes is longer than its value. The stand-in has the length of the value, and blanks follow it. */
const hideFields = (bytes: Buffer, field: RegExp): void => {
  const text = bytes.toString('latin1')
  // `matchAll` would copy the expression for each command.
  for (let found = field.exec(text); found !== null; found = field.exec(text)) {
    const { index, 1: name = '', 2: quoted = '' } = found
    const length = quoted.includes('\\') ? valueLength(quoted) : quoted.length - 2
    bytes.write(`"${HIDDEN.repeat(length)}"`.padEnd(quoted.length), index + name.length, 'latin1')
  }
}

const valueLength = (quoted: string): number => {
  const value = readJson(textOf(Buffer.from(quoted, 'latin1')))
  return E.isRight(value) && typeof value.right === 'string' ? wireLength(value.right) : 0
}

/** Input may be UTF-16: see `fileText` in base/text.ts. */
const asOneBytePerCharacter = (input: Buffer, hide: (bytes: Buffer) => void): void => {
  const lowAt = input.length < 2 ? -1 : [0xfffe, 0xfeff].indexOf(input.readUInt16BE())
  if (lowAt < 0) {
    hide(input)
    return
  }
  const low = Buffer.from(input.filter((_, at) => at % 2 === lowAt))
  hide(low)
  for (const [i, byte] of low.entries()) input[2 * i + lowAt] = byte
}
