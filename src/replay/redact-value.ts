/**
 * Redacts the secrets in the monitor's state and in events, recognizing the objects by their fields; see redact.ts.
 * test/large/replay/secrets.test.ts scans the state for secrets after every step, so it detects any case that is missing here.
 */
import type { CryptoKey } from '../auth/crypto-key.ts'
import { isMap } from '../base/shared-map.ts'
import { textOf, wireBytes, wireLength } from '../base/text.ts'
import type { RawMessage } from '../message/raw.ts'
import type { ParsedCommand } from '../service/contract.ts'
import { KV_PREFIX } from '../service/kv/state.ts'
import { HIDDEN, hideStored, redactedKey } from './redact.ts'
import { hasHiddenValue, hiddenCommand, hideInRaw } from './redact-message.ts'

type Fields = Readonly<Record<string, unknown>>

const isKey = (o: Fields): o is Fields & CryptoKey => Buffer.isBuffer(o['secret']) && 'created' in o
const isRaw = (o: Fields): o is Fields & RawMessage => Buffer.isBuffer(o['front']) && 'compat' in o
const isCommand = (o: Fields): o is Fields & ParsedCommand => Buffer.isBuffer(o['input']) && 'fields' in o

/** Returns a plain object unchanged, or a copy of it with redacted values. The objects inside it are left to the caller. */
export const redacted = (o: Fields): Fields => {
  if (isKey(o)) return { ...redactedKey(o) }
  if (isRaw(o)) {
    const copy = { front: Buffer.from(o.front), data: Buffer.from(o.data) }
    hideInRaw(o, copy)
    return { ...o, ...copy }
  }
  if (isCommand(o)) return hiddenParsed(o)
  const { prefix, key, value, cmd, data, changes } = o
  // An operation of a transaction.
  if (typeof prefix === 'string' && typeof key === 'string' && Buffer.isBuffer(value))
    return { ...o, value: hiddenValue(prefix, key, value) }
  // A message with a command.
  if (Array.isArray(cmd) && Buffer.isBuffer(data)) {
    const hidden = hiddenCommand(cmd.map(String), data)
    return { ...o, cmd: hidden.pieces.map(textOf), data: hidden.data }
  }
  // The pending changes of `config-key`.
  if (isMap(changes)) return { ...o, changes: new Map([...changes].map(hiddenChange)) }
  return o
}

const hiddenValue = (prefix: string, key: string, value: Buffer): Buffer => {
  const copy = Buffer.from(value)
  hideStored(prefix, key, copy)
  return copy
}

const hiddenChange = ([key, value]: readonly [unknown, unknown]): readonly [unknown, unknown] => [
  key,
  typeof key === 'string' && Buffer.isBuffer(value) ? hiddenValue(KV_PREFIX, key, value) : value,
]

const hiddenParsed = (command: Fields & ParsedCommand): Fields => {
  const { text, fields, args } = command
  const { pieces, data } = hiddenCommand([text], command.input)
  const hidden = { ...command, text: pieces.map(textOf).join(''), input: data }
  const given = fields.get('val')
  if (typeof given !== 'string' || !hasHiddenValue(wireBytes(text))) return hidden
  const val = HIDDEN.repeat(wireLength(given))
  const decoded = typeof args === 'object' ? { args: { ...args, val } } : {}
  return { ...hidden, fields: new Map(fields).set('val', val), ...decoded }
}
