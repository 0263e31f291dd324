/**
 * Parses configuration options on a command line, for the programs and for `injectargs`:
 *
 *   --NAME=VALUE, --NAME VALUE
 *   --NAME, --no-NAME             for booleans; a following `true`, `false`, `1` or `0` is the value of --NAME
 *   --default-NAME=VALUE          replaces the default, which everything else overrides
 *
 * Source: ceph src/common/config.cc md_config_t::parse_option; src/common/ceph_argparse.cc va_ceph_argparse_binary_flag.
 */
import { OPTIONS } from './option.ts'
import { splitArgument } from './split-argument.ts'

export interface Setting {
  readonly name: string
  /** Undefined when the value is missing. */
  readonly text: string | undefined
  /** Whether the value is the option's new default. */
  readonly isDefault: boolean
}

interface FoundSetting {
  readonly setting: Setting
  /** How many arguments the setting consumed. */
  readonly argCount: number
}

const BOOLEAN = /^(true|false|1|0)$/
const DEFAULT_PREFIX = 'default_'
const NEGATION_PREFIX = 'no_'

/** Parses `arg` as an option setting; `next` is the following argument. Returns undefined if `arg` is not a known option. */
export const findSetting = (arg: string, next: string | undefined): FoundSetting | undefined => {
  const { name, inline } = splitArgument(arg)
  return name.startsWith('--') ? matchSetting(name.slice('--'.length), inline, next) : undefined
}

/** Like `findSetting`, for an argument that is already split into the option's name and its inline value. */
export const matchSetting = (
  name: string,
  inline: string | undefined,
  next: string | undefined,
): FoundSetting | undefined => {
  const option = OPTIONS.get(name)
  if (option?.type === 'bool' && inline === undefined) {
    const isValue = next !== undefined && BOOLEAN.test(next)
    return { setting: { name, text: isValue ? next : 'true', isDefault: false }, argCount: isValue ? 2 : 1 }
  }
  if (option !== undefined) return withValue(name, inline, next, false)
  const defaultedName = nameAfter(DEFAULT_PREFIX, name)
  if (OPTIONS.has(defaultedName)) return withValue(defaultedName, inline, next, true)
  const negatedName = nameAfter(NEGATION_PREFIX, name)
  return OPTIONS.get(negatedName)?.type === 'bool' && inline === undefined
    ? { setting: { name: negatedName, text: 'false', isDefault: false }, argCount: 1 }
    : undefined
}

const nameAfter = (prefix: string, name: string): string =>
  name.startsWith(prefix) ? name.slice(prefix.length) : ''

const withValue = (
  name: string,
  inline: string | undefined,
  next: string | undefined,
  isDefault: boolean,
): FoundSetting => ({
  setting: { name, text: inline ?? next, isDefault },
  argCount: inline === undefined && next !== undefined ? 2 : 1,
})
