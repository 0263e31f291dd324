/**
 * Parses numbers in the syntax of Ceph's options, with Ceph's error messages.
 * Source: ceph src/common/strtol.cc, ceph_time.cc parse_timespan.
 */
import * as E from 'fp-ts/lib/Either.js'

type Parsed<A> = E.Either<string, A>

const INT64_MIN = -(1n << 63n)
const INT64_MAX = (1n << 63n) - 1n
const INT32_MAX = (1n << 31n) - 1n

/** Parses a signed 64-bit decimal integer. */
export const parseInteger = (text: string): Parsed<bigint> => {
  const match = /^\s*([+-]?\d+)$/.exec(text)
  if (match === null) return E.left(`Expected option value to be integer, got '${text}'`)
  const value = BigInt((match[1] ?? '').replace(/^\+/, ''))
  return value < INT64_MIN || value > INT64_MAX
    ? E.left(`The option value '${text}' seems to be invalid`)
    : E.right(value)
}

const SI_EXPONENT: ReadonlyMap<string, number> = new Map([
  ['K', 3],
  ['M', 6],
  ['G', 9],
  ['T', 12],
  ['P', 15],
  ['E', 18],
])

/** Parses an integer with an optional SI suffix (K is 1000). A negative number is rejected unless `signed` is set. */
export const parseSi = (text: string, signed: boolean): Parsed<bigint> => {
  if (text === '') return E.left('strict_sistrtoll: value not specified')
  const suffix = /^[0-9+-]*$/.test(text) ? undefined : text.slice(-1)
  const exponent = suffix === undefined || suffix === 'B' ? 0 : SI_EXPONENT.get(suffix)
  if (exponent === undefined) return E.left('strict_si_cast: unit prefix not recognized')
  return E.flatMap(parseInteger(exponent === 0 ? text : text.slice(0, -1)), (n): Parsed<bigint> => {
    if (n < 0n && !signed) return E.left('strict_sistrtoll: value should not be negative')
    const value = n * 10n ** BigInt(exponent)
    const max = signed ? INT64_MAX : (1n << 64n) - 1n
    return value < INT64_MIN || value > max ? E.left('strict_sistrtoll: value out of range') : E.right(value)
  })
}

const IEC_SHIFT: ReadonlyMap<string, bigint> = new Map([
  ['K', 10n],
  ['M', 20n],
  ['G', 30n],
  ['T', 40n],
  ['P', 50n],
  ['E', 60n],
  ['B', 0n],
])

/**
 * Parses a 64-bit size in bytes; K, Ki and KiB all mean 1024. A negative size is rejected unless `signed` is set.
 * Differs (accepts): whatever the cluster's release, size options accept both `4GiB`, which Ceph accepts since 19.2.3, and `4Gx`, which
 * Ceph accepted before that version.
 * Differs (output): the error message for a size with an invalid unit is that of Ceph 16, whatever the cluster's release.
 */
export const parseSize = (text: string, signed = false, acceptsKiB = true): Parsed<bigint> => {
  if (text === '') return E.left('strict_iecstrtoll: value not specified')
  const digits = /^[0-9+-]*/.exec(text)?.[0] ?? ''
  const unit = text.slice(digits.length)
  if (unit.endsWith('i') && unit.startsWith('B')) return E.left('strict_iecstrtoll: illegal prefix "Bi"')
  if (unit.length > 2 && !(acceptsKiB && /^[^B]iB$/.test(unit)))
    return E.left('strict_iecstrtoll: illegal prefix (length > 2)')
  const shift = unit === '' ? 0n : IEC_SHIFT.get(unit.charAt(0))
  if (shift === undefined) return E.left('strict_iecstrtoll: unit prefix not recognized')
  return E.flatMap(parseInteger(digits), (n): Parsed<bigint> => {
    if (n < 0n && !signed) return E.left('strict_iecstrtoll: value should not be negative')
    const value = n << shift
    if (value < INT64_MIN) return E.left('strict_iecstrtoll: value seems to be too small')
    const max = signed ? INT64_MAX : (1n << 64n) - 1n
    return value > max ? E.left('strict_iecstrtoll: value seems to be too large') : E.right(value)
  })
}

// The number formats that C's strtod accepts.
const HEXADECIMAL = /^\s*([+-]?)0x([0-9a-f]+)\.?([0-9a-f]*)(?:p([+-]?\d+))?/i
const DECIMAL = /^\s*[+-]?(\d+\.?\d*([eE][+-]?\d+)?|\.\d+([eE][+-]?\d+)?|inf(inity)?|nan)/i

export const parseFloatValue = (text: string): Parsed<number> => {
  const hexadecimal = HEXADECIMAL.exec(text)
  const match = hexadecimal ?? DECIMAL.exec(text)
  if (match === null) return E.left(`strict_strtod: expected double, got: '${text}'`)
  if (match[0].length < text.length) return E.left(`strict_strtod: garbage at end of string. got: '${text}'`)
  const token = match[0].trim().toLowerCase()
  const value = hexadecimal === null ? parseDecimal(token) : parseHexadecimal(hexadecimal)
  const isOutOfRange =
    !Number.isFinite(value) || (value === 0 && /^[^ep]*[1-9a-f]/.test(token.replace('0x', '')))
  return isOutOfRange && /\d/.test(token)
    ? E.left(`strict_strtod: floating point overflow or underflow parsing '${text}'`)
    : E.right(value)
}

const parseDecimal = (token: string): number => {
  if (token.includes('nan')) return NaN
  if (token.includes('inf')) return token.startsWith('-') ? -Infinity : Infinity
  return Number(token)
}

const parseHexadecimal = ([, sign, whole = '', fraction = '', exponent = '0']: readonly string[]): number => {
  const digits = Number(`0x${whole}${fraction}`)
  return (sign === '-' ? -digits : digits) * 2 ** (Number(exponent) - 4 * fraction.length)
}

export const parseBool = (text: string): Parsed<boolean> => {
  const token = text.toLowerCase()
  if (token === 'true' || token === 'false') return E.right(token === 'true')
  return E.flatMap(parseInteger(text), (n): Parsed<boolean> =>
    n > INT32_MAX || n < -INT32_MAX - 1n
      ? E.left(`The option value '${text}' seems to be invalid`)
      : E.right(n !== 0n),
  )
}

/**
 * Parses the number at the start of `text`, like C++'s stoull. A unit is ignored.
 * Differs (accepts): options in milliseconds are read as Ceph 18 reads them. Ceph 16 rejects text after the number. If such an option
 * has a minimum, Ceph 16 rejects any value for it, even a valid one.
 */
export const parseMilliseconds = (text: string): Parsed<bigint> => {
  const [, sign, digits] = /^\s*([+-]?)(\d+)/.exec(text) ?? []
  return digits === undefined || BigInt(digits) >= 1n << 64n
    ? E.left(`'${text}' is not a number of milliseconds`)
    : E.right(BigInt.asIntN(64, sign === '-' ? -BigInt(digits) : BigInt(digits)))
}

const SECONDS_PER_MINUTE = 60n
const SECONDS_PER_HOUR = 60n * SECONDS_PER_MINUTE
const SECONDS_PER_DAY = 24n * SECONDS_PER_HOUR
const SECONDS_PER_UNIT: ReadonlyMap<string, bigint> = new Map(
  (
    [
      [['s', 'sec', 'second', 'seconds'], 1n],
      [['m', 'min', 'minute', 'minutes'], SECONDS_PER_MINUTE],
      [['h', 'hr', 'hour', 'hours'], SECONDS_PER_HOUR],
      [['d', 'day', 'days'], SECONDS_PER_DAY],
      [['w', 'wk', 'week', 'weeks'], 7n * SECONDS_PER_DAY],
      [['mo', 'month', 'months'], 30n * SECONDS_PER_DAY],
      [['y', 'yr', 'year', 'years'], 365n * SECONDS_PER_DAY],
    ] as const
  ).flatMap(([names, seconds]) => names.map((name) => [name, seconds] as const)),
)

/** Parses a duration such as `90` or `1h 30m` into seconds. */
export const parseSeconds = (text: string): Parsed<bigint> => {
  let rest = text.trimStart()
  let sum = 0n
  while (rest !== '') {
    const [whole = '', digits = '', unit = ''] = /^(\d*)\s*([A-Za-z]*)/.exec(rest) ?? []
    if (digits === '') return E.left('expected digit')
    const trailingText = rest.slice(whole.length)
    if (unit === '' && trailingText !== '') return E.left(`unexpected trailing '${trailingText}'`)
    const seconds = unit === '' ? 1n : SECONDS_PER_UNIT.get(unit)
    if (seconds === undefined) return E.left(`unrecogized unit '${unit}'`)
    const number = parseInteger(digits)
    if (E.isLeft(number)) return number
    sum += number.right * seconds
    rest = trailingText.trimStart()
  }
  return E.right(sum)
}
