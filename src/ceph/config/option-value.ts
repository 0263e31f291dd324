/**
 * Parses and prints option values according to the option's type. Source: ceph src/common/options.cc Option::parse_value,
 * Option::validate.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { jsonFloat, type Json } from '#base/json.ts'
import { parseAddr, parseAddrvec, printAddr, printAddrvec } from '../codec/type/entity-addr.ts'
import type { Option, OptionValue } from './option.ts'
import { OPTION_RULES } from './option-rule.ts'
import {
  parseBool,
  parseFloatValue,
  parseMilliseconds,
  parseSeconds,
  parseSi,
  parseSize,
} from './parse-number.ts'

// A uuid has all of its dashes or none, and may be enclosed in braces.
const UUID = /^([0-9a-f]{8})(-?)([0-9a-f]{4})\2([0-9a-f]{4})\2([0-9a-f]{4})\2([0-9a-f]{12})$/i
const BRACED_TEXT = /^\{(.*)\}$/
const DEBUG_LEVEL_MAX = 99
/** The only error message whose errno is ERANGE; all others are EINVAL. */
export const OUT_OF_RANGE = `value must be in range [0, ${DEBUG_LEVEL_MAX}]`
const BLANK_UUID = '00000000-0000-0000-0000-000000000000'

/** Parses and validates `text` as a value of `option`. A Left contains Ceph's error message, which is empty for addresses and uuids. */
export const parseOptionValue = (option: Option, text: string): E.Either<string, OptionValue> => {
  const normalized = OPTION_RULES.get(option.name)?.(text) ?? { text }
  if (normalized.error !== undefined) return E.left(normalized.error)
  return E.flatMap(parseOfType(option, normalized.text), (value) => validateValue(option, value))
}

const parseOfType = (option: Option, text: string): E.Either<string, OptionValue> => {
  switch (option.type) {
    case 'int':
      return parseSi(text, true)
    case 'uint':
      return parseSi(text, false)
    case 'size':
      return parseSize(text)
    case 'float':
      return parseFloatValue(text)
    case 'bool':
      return parseBool(text)
    case 'secs':
      return parseSeconds(text)
    case 'millisecs':
      return parseMilliseconds(text)
    case 'str':
      return option.subsystem === true ? parseDebugLevel(text) : E.right(text)
    case 'uuid':
      return parseUuid(text)
    case 'addr':
      return parseAddrValue(text)
    case 'addrvec':
      return parseAddrvecValue(text)
  }
}

const parseUuid = (text: string): E.Either<string, OptionValue> => {
  const match = UUID.exec(BRACED_TEXT.exec(text)?.[1] ?? text)
  if (match === null) return E.left('')
  const [, first = '', , ...groups] = match
  return E.right([first, ...groups].join('-').toLowerCase())
}

// Parses and normalizes an address; without a type prefix it is a msgr v2 address.
// Source: ceph src/msg/msg_types.h entity_addr_t::TYPE_DEFAULT.
const parseAddrValue = (text: string): E.Either<string, OptionValue> => {
  if (text === '' || text === '-') return E.right('-')
  const addr = parseAddr(text)
  return addr === undefined ? E.left('') : E.right(printAddr(addr))
}

const parseAddrvecValue = (text: string): E.Either<string, OptionValue> => {
  if (text === '') return E.right('')
  const addrs = parseAddrvec(text)
  return addrs === undefined ? E.left('') : E.right(printAddrvec(addrs))
}

// Matches `N` or `N/M`; trailing text is ignored, as by C's sscanf.
const DEBUG_LEVELS = /^\s*([+-]?\d+)(?:\/\s*([+-]?\d+))?/

// Parses `N` or `N/M`. A single N sets both the log level and the gather level, which applies to the lines kept in memory for a crash.
const parseDebugLevel = (text: string): E.Either<string, OptionValue> => {
  const [, log, gather] = DEBUG_LEVELS.exec(text) ?? []
  if (log === undefined) return E.left('value must take the form N or N/M, where N and M are integers')
  const isAllowed = [log, gather ?? log].map(Number).every((level) => level >= 0 && level <= DEBUG_LEVEL_MAX)
  if (!isAllowed) return E.left(OUT_OF_RANGE)
  return E.right(gather === undefined ? `${Number(log)}/${Number(log)}` : text)
}

const validateValue = (option: Option, value: OptionValue): E.Either<string, OptionValue> => {
  const { min, max, enumValues } = option
  if (min !== undefined && isNumeric(value) && value < parseLimit(option, min))
    return E.left(
      `Value '${printOptionValue(value)}' is below minimum ${printOptionValue(parseLimit(option, min))}`,
    )
  if (max !== undefined && isNumeric(value) && value > parseLimit(option, max))
    return E.left(
      `Value '${printOptionValue(value)}' exceeds maximum ${printOptionValue(parseLimit(option, max))}`,
    )
  if (enumValues !== undefined && option.type === 'str' && !enumValues.includes(String(value)))
    return E.left(`'${String(value)}' is not one of the permitted values: ${enumValues.join(', ')}`)
  return E.right(value)
}

const isNumeric = (value: OptionValue): value is bigint | number =>
  typeof value === 'bigint' || typeof value === 'number'

// Parses a limit, which the schema stores as text, according to the option's type.
const parseLimit = (option: Option, text: string): bigint | number =>
  option.type === 'float' ? Number(text) : BigInt(text)

/** Returns the schema's default for a daemon. It is parsed, but not validated against the option's limits. */
export const defaultValue = (option: Option): OptionValue => {
  const text = option.daemonDefault ?? option.default
  if (text === undefined) return zeroValueOf(option)
  const value = parseOfType(option, text)
  invariant(E.isRight(value), `the default of ${option.name} is not a ${option.type}: ${text}`)
  return value.right
}

const zeroValueOf = (option: Option): OptionValue => {
  switch (option.type) {
    case 'bool':
      return false
    case 'float':
      return 0
    case 'str':
    case 'addrvec':
      return ''
    case 'addr':
      return '-'
    case 'uuid':
      return BLANK_UUID
    case 'int':
    case 'uint':
    case 'size':
    case 'secs':
    case 'millisecs':
      return 0n
  }
}

/** Prints a value like Ceph, with six decimals for floats. Source: ceph src/common/options.cc printer. */
export const printOptionValue = (value: OptionValue): string => {
  if (typeof value !== 'number') return String(value)
  if (!Number.isFinite(value)) return String(value).toLowerCase().replace('infinity', 'inf')
  // From 1e21 on, toFixed prints an exponent.
  return Math.abs(value) < 1e21 ? value.toFixed(6) : `${BigInt(value)}.000000`
}

/** Returns the JSON that `config diff` prints. Source: ceph src/common/options.cc Option::dump_value. */
export const optionValueJson = (option: Option, value: OptionValue): Json => {
  if (typeof value === 'number') return jsonFloat(value)
  const isUnquoted = option.type === 'int' || option.type === 'uint' || option.type === 'bool'
  return isUnquoted ? value : printOptionValue(value)
}
