/**
 * Redacts the secrets in the monitor's state and in events, recognizing the objects by their fields; see redact.ts.
 * test/standalone/replay/secrets.test.slow.ts scans the state for secrets after every step, so it detects any case that is missing here.
 */
import type { CryptoKey } from '../auth/crypto-key.ts'
import { isMap } from '../base/shared-map.ts'
import { textOf, wireBytes, wireLength } from '../base/text.ts'
import type { RawMessage } from '../message/raw.ts'
import type { ParsedCommand } from '../service/contract.ts'
import { KV_PREFIX } from '../service/kv/state.ts'
import { PLACEHOLDER, redactInStoredValue, redactedKey } from './redact.ts'
import { hasHiddenValue, redactCommand, redactInRaw } from './redact-message.ts'

type Fields = Readonly<Record<string, unknown>>

const isKey = (o: Fields): o is Fields & CryptoKey => Buffer.isBuffer(o['secret']) && 'created' in o
const isRaw = (o: Fields): o is Fields & RawMessage => Buffer.isBuffer(o['front']) && 'compat' in o
const isCommand = (o: Fields): o is Fields & ParsedCommand => Buffer.isBuffer(o['input']) && 'fields' in o

/** Returns a plain object unchanged, or a copy of it with redacted values. The objects inside it are left to the caller. */
export const redactObject = (o: Fields): Fields => {
  if (isKey(o)) return { ...redactedKey(o) }
  if (isRaw(o)) {
    const copy = { front: Buffer.from(o.front), data: Buffer.from(o.data) }
    redactInRaw(o, copy)
    return { ...o, ...copy }
  }
  if (isCommand(o)) return redactParsedCommand(o)
  const { prefix, key, value, cmd, data, changes } = o
  // An operation of a transaction.
  if (typeof prefix === 'string' && typeof key === 'string' && Buffer.isBuffer(value))
    return { ...o, value: redactStoredValue(prefix, key, value) }
  // A command message or its reply.
  if (Array.isArray(cmd) && Buffer.isBuffer(data)) {
    const hidden = redactCommand(cmd.map(String), data)
    return { ...o, cmd: hidden.pieces.map(textOf), data: hidden.data }
  }
  // The pending changes of `config-key`.
  if (isMap(changes)) return { ...o, changes: new Map([...changes].map(redactChange)) }
  return o
}

const redactStoredValue = (prefix: string, key: string, value: Buffer): Buffer => {
  const copy = Buffer.from(value)
  redactInStoredValue(prefix, key, copy)
  return copy
}

const redactChange = ([key, value]: readonly [unknown, unknown]): readonly [unknown, unknown] => [
  key,
  typeof key === 'string' && Buffer.isBuffer(value) ? redactStoredValue(KV_PREFIX, key, value) : value,
]

const redactParsedCommand = (command: Fields & ParsedCommand): Fields => {
  const { text, fields, args } = command
  const { pieces, data } = redactCommand([text], command.input)
  const hidden = { ...command, text: pieces.map(textOf).join(''), input: data }
  const originalValue = fields.get('val')
  if (typeof originalValue !== 'string' || !hasHiddenValue(wireBytes(text))) return hidden
  const val = PLACEHOLDER.repeat(wireLength(originalValue))
  const redactedArgs = typeof args === 'object' ? { args: { ...args, val } } : {}
  return { ...hidden, fields: new Map(fields).set('val', val), ...redactedArgs }
}
