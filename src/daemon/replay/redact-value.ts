/**
 * Redacts the secrets in the monitor's state and in events, recognizing the objects by their fields; see redact.ts.
 * test/standalone/daemon/replay/secrets.test.slow.ts scans the state for secrets after every step, so it detects any case that is missing here.
 */
import { isMap } from '#base/shared-map.ts'
import { textOf, wireBytes, wireLength } from '#base/text.ts'
import type { CryptoKey } from '#ceph/auth/crypto-key.ts'
import { Reader } from '#ceph/codec/reader.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { splitConfigKey } from '#service/config/config-map.ts'
import type { ParsedCommand } from '#service/contract.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { redactInReplyData, redactInStoredValue, redactedKey } from './redact.ts'
import { commandRedaction } from './redact-argument.ts'
import { hasHiddenValue, redactCommand, redactInRaw } from './redact-message.ts'
import { PLACEHOLDER, redactReportedSettings, redactSetting } from './redact-option.ts'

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
  const { prefix, key, name, value, cmd, data, text, json, config } = o
  // An operation of a transaction.
  if (typeof prefix === 'string' && typeof key === 'string' && Buffer.isBuffer(value))
    return { ...o, value: redactStoredValue(prefix, key, value) }
  // A command message or its reply.
  if (Array.isArray(cmd) && Buffer.isBuffer(data)) {
    const hidden = redactCommand(cmd.map(String), data)
    const isForeign = commandRedaction(wireBytes(cmd.join(''))).isForeign
    return { ...o, cmd: hidden.pieces.map(textOf), data: hidden.data, ...(isForeign && hiddenStatus(text)) }
  }
  if (Buffer.isBuffer(data) && 'result' in o)
    return { ...o, data: Buffer.alloc(data.length, PLACEHOLDER), ...hiddenStatus(text) }
  if (Buffer.isBuffer(data) && 'code' in o) return { ...o, data: redactedCopy(data, redactInReplyData) }
  // A command that waits for the manager.
  if (typeof json === 'string')
    return { ...o, json: redactCommand([json], Buffer.alloc(0)).pieces.map(textOf).join('') }
  // A value of the configuration database.
  if (typeof name === 'string' && typeof value === 'string' && 'mask' in o)
    return { ...o, value: redactSetting(name, value) }
  if (Buffer.isBuffer(config) && config.length > 0)
    return { ...o, config: redactedCopy(config, (copy) => redactReportedSettings(new Reader(copy))) }
  return MAP_FIELDS.reduce((all, field) => {
    const map = all[field]
    return isMap(map) ? { ...all, [field]: new Map([...map].map(redactEntry)) } : all
  }, o)
}

/** The fields that map config-keys or options to their values: in the services kv and config, MConfig and MKVData. */
const MAP_FIELDS = ['changes', 'current', 'cleanup', 'config', 'data']

const hiddenStatus = (text: unknown): Fields =>
  typeof text === 'string' ? { text: PLACEHOLDER.repeat(wireLength(text)) } : {}

const redactedCopy = (bytes: Buffer, redact: (copy: Buffer) => void): Buffer => {
  const copy = Buffer.from(bytes)
  redact(copy)
  return copy
}

const redactStoredValue = (prefix: string, key: string, value: Buffer): Buffer =>
  redactedCopy(value, (copy) => redactInStoredValue(prefix, key, copy))

const redactEntry = ([key, value]: readonly [unknown, unknown]): readonly [unknown, unknown] => {
  if (typeof key !== 'string') return [key, value]
  if (Buffer.isBuffer(value)) return [key, redactStoredValue(KV_PREFIX, key, value)]
  const name = key.startsWith('mgr/') && !key.includes('/mgr/') ? key : splitConfigKey(key)[1]
  return [key, typeof value === 'string' ? redactSetting(name, value) : value]
}

const redactParsedCommand = (command: Fields & ParsedCommand): Fields => {
  const { text, fields, args } = command
  const { pieces, data } = redactCommand([text], command.input)
  const { argument } = commandRedaction(wireBytes(text))
  const isHidden = hasHiddenValue(wireBytes(text))
  const redactField = ([field, value]: readonly [string, unknown]): readonly [string, unknown] => {
    const redact = (one: unknown): unknown => {
      if (typeof one !== 'string') return one
      return isHidden && field === 'val' ? PLACEHOLDER.repeat(wireLength(one)) : argument(field, one)
    }
    return [field, Array.isArray(value) ? value.map(redact) : redact(value)]
  }
  return {
    ...command,
    text: pieces.map(textOf).join(''),
    input: data,
    fields: new Map([...fields].map(redactField)),
    ...(typeof args === 'object' &&
      args !== null && { args: Object.fromEntries(Object.entries(args).map(redactField)) }),
  }
}
