/** Formats and parses durations as Ceph does. */
import * as E from 'fp-ts/lib/Either.js'
import { printGeneral } from './json.ts'

const MS_PER_SECOND = 1000

/**
 * Prints a duration in a single unit, rounded down, such as `5m` or `3h`. A time below two seconds has six significant digits.
 *
 * Source: ceph src/common/ceph_time.cc timespan_str.
 */
export const printTimespan = (ms: number): string => {
  if (ms < 2 * MS_PER_SECOND) return `${printGeneral(Math.fround(ms / MS_PER_SECOND))}s`
  const sec = Math.floor(ms / MS_PER_SECOND)
  const min = Math.floor(sec / 60)
  const hours = Math.floor(min / 60)
  const days = Math.floor(hours / 24)
  if (sec < 120) return `${sec}s`
  if (min < 120) return `${min}m`
  if (hours < 48) return `${hours}h`
  if (days < 14) return `${days}d`
  if (Math.floor(days / 7) < 12) return `${Math.floor(days / 7)}w`
  if (Math.floor(days / 30) < 24) return `${Math.floor(days / 30)}M`
  return `${Math.floor(days / 365)}y`
}

const COUNT_MAX = 2n ** 63n - 1n

const SECONDS_PER_MINUTE = 60
const SECONDS_PER_HOUR = 60 * SECONDS_PER_MINUTE
const SECONDS_PER_DAY = 24 * SECONDS_PER_HOUR
const UNITS: readonly (readonly [names: readonly string[], seconds: number])[] = [
  [['', 's', 'sec', 'second', 'seconds'], 1],
  [['m', 'min', 'minute', 'minutes'], SECONDS_PER_MINUTE],
  [['h', 'hr', 'hour', 'hours'], SECONDS_PER_HOUR],
  [['d', 'day', 'days'], SECONDS_PER_DAY],
  [['w', 'wk', 'week', 'weeks'], 7 * SECONDS_PER_DAY],
  [['mo', 'month', 'months'], 30 * SECONDS_PER_DAY],
  [['y', 'yr', 'year', 'years'], 365 * SECONDS_PER_DAY],
]

/**
 * Parses a time span such as `1h30m`, `2 days` or `90` into seconds.
 *
 * Errors: Ceph's error message for an invalid text.
 * Source: ceph src/common/ceph_time.cc parse_timespan.
 */
export const parseTimespan = (text: string): E.Either<string, number> => {
  let seconds = 0
  for (let rest = text.trimStart(); rest !== '';) {
    const [whole = '', count = '', unit = ''] = /^(\d*)\s*([A-Za-z]*)/.exec(rest) ?? []
    const after = rest.slice(whole.length)
    if (count === '') return E.left('expected digit')
    if (BigInt(count) > COUNT_MAX) return E.left(`The option value '${count}' seems to be invalid`)
    if (unit === '' && after !== '') return E.left(`unexpected trailing '${after}'`)
    const found = UNITS.find(([names]) => names.includes(unit))
    if (found === undefined) return E.left(`unrecogized unit '${unit}'`)
    seconds += Number(count) * found[1]
    rest = after.trimStart()
  }
  return seconds === 0 ? E.left('timespan = 0') : E.right(seconds)
}
