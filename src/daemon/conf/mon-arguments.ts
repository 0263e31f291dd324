/**
 * The command line of ceph-mon: its own flags, and every option in the forms of ceph/config/argument.ts. A later argument overrides
 * an earlier one.
 *
 * Source: ceph src/ceph_mon.cc main, src/common/ceph_argparse.cc, src/common/config.cc md_config_t::parse_argv,
 * md_config_t::parse_option.
 */
import * as E from 'fp-ts/lib/Either.js'
import { matchSetting } from '#ceph/config/argument.ts'
import { splitArgument, type SplitArgument } from '#ceph/config/split-argument.ts'

export interface MonArguments {
  /** Configuration file, or a comma-separated list. */
  readonly conf?: string
  readonly cluster?: string
  readonly id?: string
  readonly help: boolean
  readonly version: boolean
  readonly mkfs: boolean
  readonly compact: boolean
  readonly forceSync: boolean
  readonly yesIReallyMeanIt: boolean
  readonly osdmap?: string
  readonly injectMonmap?: string
  readonly extractMonmap?: string
  readonly crushLocation?: string
  /** Print all options with their values and exit. */
  readonly showConfig: boolean
  /** Print this option's value and exit. */
  readonly showConfigValue?: string
  /** Options in the order given. */
  readonly settings: readonly (readonly [name: string, text: string])[]
  /** The values of `--default-NAME` arguments, in the order given. */
  readonly defaults: readonly (readonly [name: string, text: string])[]
  /** Warnings about options without a value; these options are ignored. */
  readonly problems: readonly string[]
  /** Arguments that match none of the above. */
  readonly rest: readonly string[]
}

type ValueOption =
  | 'conf'
  | 'cluster'
  | 'id'
  | 'osdmap'
  | 'injectMonmap'
  | 'extractMonmap'
  | 'crushLocation'
  | 'showConfigValue'
type Flag = 'help' | 'version' | 'mkfs' | 'compact' | 'forceSync' | 'yesIReallyMeanIt' | 'showConfig'

const VALUE_OPTIONS: ReadonlyMap<string, ValueOption> = new Map([
  ['-c', 'conf'],
  ['--conf', 'conf'],
  ['--cluster', 'cluster'],
  ['-i', 'id'],
  ['--id', 'id'],
  ['--user', 'id'],
  ['--osdmap', 'osdmap'],
  ['--inject_monmap', 'injectMonmap'],
  ['--extract_monmap', 'extractMonmap'],
  ['--set_crush_location', 'crushLocation'],
  ['--show_config_value', 'showConfigValue'],
])

const FLAGS: ReadonlyMap<string, Flag> = new Map([
  ['-h', 'help'],
  ['--help', 'help'],
  ['-v', 'version'],
  ['--version', 'version'],
  ['--mkfs', 'mkfs'],
  ['--show_config', 'showConfig'],
  ['--compact', 'compact'],
  ['--force_sync', 'forceSync'],
  ['--yes_i_really_mean_it', 'yesIReallyMeanIt'],
])

// Flags that set options, and short names of options that take a value.
const SETTING_FLAGS: ReadonlyMap<string, readonly (readonly [string, string])[]> = new Map([
  ['-f', [['daemonize', 'false']]],
  ['--foreground', [['daemonize', 'false']]],
  [
    '-d',
    [
      ['daemonize', 'false'],
      ['log_file', ''],
      ['log_to_stderr', 'true'],
      ['err_to_stderr', 'true'],
      ['log_to_syslog', 'false'],
    ],
  ],
  ['--use_mon_keyring', [['monclave_use_mon_keyring', 'true']]],
  // Accepted and ignored: a monitor never fetches its configuration from other monitors.
  ['--no_mon_config', []],
  ['--mon_config', []],
])
const OPTION_ALIASES: ReadonlyMap<string, string> = new Map([
  ['-M', 'monmap'],
  ['-m', 'mon_host'],
  ['-k', 'keyring'],
  ['-K', 'keyfile'],
  ['-r', 'client_mountpoint'],
  ['--bind', 'public_addr'],
])

const NO_ARGUMENTS: MonArguments = {
  help: false,
  version: false,
  mkfs: false,
  compact: false,
  forceSync: false,
  yesIReallyMeanIt: false,
  showConfig: false,
  settings: [],
  defaults: [],
  problems: [],
  rest: [],
}

interface ParseStep {
  readonly result: MonArguments
  /** How many arguments the step consumed. */
  readonly taken: number
}

/**
 * Parses the arguments in `argv` (without program and script).
 *
 * Errors: a message for the user when one of ceph-mon's own arguments lacks its value or the given name is not a monitor's.
 */
export const parseMonArguments = (argv: readonly string[]): E.Either<string, MonArguments> => {
  let result = NO_ARGUMENTS
  for (let at = 0; at < argv.length;) {
    const arg = argv[at] ?? ''
    if (arg === '--') return E.right({ ...result, rest: [...result.rest, ...argv.slice(at + 1)] })
    const step = parseArgument(result, arg, argv[at + 1])
    if (E.isLeft(step)) return step
    result = step.right.result
    at += step.right.taken
  }
  return E.right(result)
}

const parseArgument = (
  result: MonArguments,
  arg: string,
  next: string | undefined,
): E.Either<string, ParseStep> => {
  const { name, inline } = splitArgument(arg)
  const flag = FLAGS.get(name)
  if (flag !== undefined && inline === undefined)
    return E.right({ result: { ...result, [flag]: true }, taken: 1 })
  const field = VALUE_OPTIONS.get(name)
  const value = inline ?? next
  const taken = inline === undefined ? 2 : 1
  if (field !== undefined || name === '-n' || name === '--name') {
    if (value === undefined) return E.left(`Option ${arg} requires an argument.`)
    return field === undefined
      ? E.map((id: string): ParseStep => ({ result: { ...result, id }, taken }))(idOfName(value))
      : E.right({ result: { ...result, [field]: value }, taken })
  }
  const settings = SETTING_FLAGS.get(name)
  if (settings !== undefined && inline === undefined)
    return E.right({ result: { ...result, settings: [...result.settings, ...settings] }, taken: 1 })
  return E.right(parseSetting(result, arg, { name, inline }, next))
}

const idOfName = (name: string): E.Either<string, string> => {
  const [type, ...id] = name.split('.')
  return type === 'mon' && id.length > 0
    ? E.right(id.join('.'))
    : E.left(`error parsing '${name}': expected string of the form TYPE.ID, TYPE being mon`)
}

const parseSetting = (
  result: MonArguments,
  arg: string,
  argumentParts: SplitArgument,
  next: string | undefined,
): ParseStep => {
  const { name, inline } = argumentParts
  const found = matchSetting(
    OPTION_ALIASES.get(name) ?? (name.startsWith('--') ? name.slice(2) : ''),
    inline,
    next,
  )
  if (found === undefined) return { result: { ...result, rest: [...result.rest, arg] }, taken: 1 }
  const { setting, argCount } = found
  if (setting.text === undefined) {
    const problem = `parse error setting '${setting.name}' to '' (Option ${arg} requires an argument.\n)\n`
    return { result: { ...result, problems: [...result.problems, problem] }, taken: argCount }
  }
  const list = setting.isDefault ? 'defaults' : 'settings'
  return { result: { ...result, [list]: [...result[list], [setting.name, setting.text]] }, taken: argCount }
}
