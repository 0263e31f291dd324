/**
 * The command line of `monclave ceph`: the options of the stock `ceph` program, allowed in any position, and the arguments of the
 * monitor command, which include all other options.
 *
 * Source: ceph src/ceph.in parse_cmdargs, and the options that librados parses from a command line.
 */
import * as E from 'fp-ts/lib/Either.js'
import { parseCryptoKey } from '#ceph/auth/crypto-key.ts'
import { parseEntityName } from '#ceph/codec/type/entity-name.ts'
import { findSetting, type Setting } from '#ceph/config/argument.ts'
import { type SplitArgument, splitArgument } from '#ceph/config/split-argument.ts'
import { clusterOfConf, DEFAULT_CLUSTER, type Environment, mergeCephArgs } from '#daemon/conf/find-conf.ts'

export interface CephArguments {
  /** The cluster directory of `monclave run`; its ceph.conf is used. */
  readonly directory?: string
  readonly conf?: string
  readonly cluster?: string
  /** Name without the type: `admin` for `client.admin`. */
  readonly id?: string
  /** The type in `--name`; `client` by default. */
  readonly entityType?: string
  readonly keyring?: string
  readonly monHost?: string
  readonly format?: string
  /** The file with the command's input data. `-` means stdin here, and stdout in `outFile`. */
  readonly inFile?: string
  readonly outFile?: string
  /** The owner and the group of `outFile`. */
  readonly outUser?: string
  readonly outGroup?: string
  readonly isVerbose?: boolean
  readonly connectTimeoutS?: number
  /** An admin socket to send the command to, instead of the quorum. */
  readonly adminSocket?: string
  /** Ceph configuration options. */
  readonly settings?: readonly (readonly [name: string, text: string])[]
  readonly help: boolean
  readonly words: readonly string[]
}

type ValueOption =
  | Exclude<
      keyof CephArguments,
      'help' | 'words' | 'settings' | 'connectTimeoutS' | 'entityType' | 'isVerbose'
    >
  | 'connectTimeout'
  | 'name'

const VALUE_OPTIONS: ReadonlyMap<string, ValueOption> = new Map([
  ['-d', 'directory'],
  ['--dir', 'directory'],
  ['--folder', 'directory'],
  ['-c', 'conf'],
  ['--conf', 'conf'],
  ['--cluster', 'cluster'],
  ['--id', 'id'],
  ['--user', 'id'],
  ['-n', 'name'],
  ['--name', 'name'],
  ['-k', 'keyring'],
  ['--keyring', 'keyring'],
  ['-m', 'monHost'],
  ['--mon_host', 'monHost'],
  ['-f', 'format'],
  ['--format', 'format'],
  ['-i', 'inFile'],
  ['--in_file', 'inFile'],
  ['-o', 'outFile'],
  ['--out_file', 'outFile'],
  ['--setuser', 'outUser'],
  ['--setgroup', 'outGroup'],
  ['--connect_timeout', 'connectTimeout'],
  ['--admin_daemon', 'adminSocket'],
])

const FORMATS: readonly string[] = ['json', 'json-pretty', 'xml', 'xml-pretty', 'plain', 'yaml']

const CLIENT_OPTION =
  /^(?:(?:ms|mon|auth|cephx|client|rados|debug|log)_|(?:keyfile|monmap|no_config_file|no_mon_config)$)/

/** After the command's first word, only options of clients are settings: `--key` or `--host` may be a parameter of the command. */
const isSetting = ({ name, text = '' }: Setting, words: readonly string[]): boolean =>
  words.length === 0 ||
  (!words.includes('injectargs') &&
    !words.includes('--') &&
    (CLIENT_OPTION.test(name) || (name === 'key' && parseCryptoKey(text) !== undefined)))

/** Python's argparse lets a value follow a short option directly, as in `-fjson`. A word with a blank is no option to it. */
const splitOption = (arg: string, words: readonly string[]): SplitArgument => {
  const [, name = '', inline = ''] = /^(-[cfino])([^\s=]\S*)$/.exec(arg) ?? []
  const isValue =
    name === '-f' ? FORMATS.includes(inline) : name === '-n' ? inline.includes('.') : name !== ''
  return isValue && !words.includes('--') ? { name, inline } : splitArgument(arg)
}

/** Parses the arguments of `monclave ceph`. Errors: a message for the user. */
export const parseCephArguments = (argv: readonly string[]): E.Either<string, CephArguments> => {
  let result: CephArguments = { help: false, words: [] }
  for (let at = 0; at < argv.length; at++) {
    const arg = argv[at] ?? ''
    const { name, inline } = splitOption(arg, result.words)
    const field = VALUE_OPTIONS.get(name)
    if (field !== undefined) {
      const value = inline ?? argv[++at]
      if (value === undefined) return E.left(`${arg} needs a value`)
      const next = withField(result, field, value)
      if (E.isLeft(next)) return next
      result = next.right
    } else if (arg === '-h' || arg === '--help') result = { ...result, help: true }
    else if (['--verbose', '--concise'].includes(arg) && !result.words.includes('--'))
      result = { ...result, isVerbose: arg === '--verbose' }
    else if (arg === '-s' || arg === '--status') result = { ...result, words: [...result.words, 'status'] }
    else {
      const found = findSetting(arg, argv[at + 1])
      if (found === undefined || !isSetting(found.setting, result.words))
        result = { ...result, words: [...result.words, arg] }
      else {
        const { name: option, text } = found.setting
        if (text === undefined) return E.left(`${arg} needs a value`)
        result = { ...result, settings: [...(result.settings ?? []), [option, text]] }
        at += found.argCount - 1
      }
    }
  }
  return E.right(result)
}

/** Parses CEPH_ARGS and `argv`. A CEPH_ARGS that names a cluster is ignored if `argv` has `--dir`, which names another. */
export const parseWithCephArgs = (
  env: Environment,
  argv: readonly string[],
): E.Either<string, CephArguments> => {
  const [own, inherited] = [parseCephArguments(argv), parseCephArguments(mergeCephArgs(env, []))]
  const isLocal = E.isRight(own) && own.right.directory !== undefined
  const args =
    isLocal && (E.isLeft(inherited) || namesCluster(inherited.right))
      ? own
      : parseCephArguments(mergeCephArgs(env, argv))
  return E.flatMap(args, (found) => {
    const problem = twoClusters(found, env['CEPH_CONF'])
    return problem === undefined ? E.right(found) : E.left(problem)
  })
}

/** Says so if the user has named two clusters, of which one would be ignored. */
const twoClusters = ({ directory, conf, cluster }: CephArguments, confVariable = ''): string | undefined => {
  if (directory === '') return '--dir is empty; for the current directory, give .'
  if (directory !== undefined)
    return conf === undefined && (cluster ?? DEFAULT_CLUSTER) === DEFAULT_CLUSTER
      ? undefined
      : `--dir and ${conf === undefined ? '--cluster' : '--conf'} both name a cluster; give only one`
  const fits = confVariable === '' || [cluster, '$cluster'].includes(clusterOfConf(confVariable))
  return cluster === undefined || conf !== undefined || fits
    ? undefined
    : `--cluster is ${cluster}, but CEPH_CONF is ${confVariable}; unset the variable, or name the file with --conf`
}

const CLUSTER_OPTIONS = /^(?:mon_host.*|monmap|mon_dns_srv_name|no_config_file|admin_socket)$/

const namesCluster = ({ conf, cluster, monHost, adminSocket, settings = [] }: CephArguments): boolean =>
  (conf ?? cluster ?? monHost ?? adminSocket) !== undefined ||
  settings.some(([name]) => CLUSTER_OPTIONS.test(name))

const withField = (
  result: CephArguments,
  field: ValueOption,
  value: string,
): E.Either<string, CephArguments> => {
  switch (field) {
    case 'name': {
      const name = parseEntityName(value)
      if (name === undefined) return E.left(`error parsing '${value}': expected string of the form TYPE.ID`)
      return E.right({ ...result, id: name.id, entityType: value.slice(0, value.indexOf('.')) })
    }
    case 'connectTimeout': {
      const seconds = Number(value)
      // The stock program takes 0 for no such option.
      if (value === '0') return E.right(result)
      return seconds > 0
        ? E.right({ ...result, connectTimeoutS: seconds })
        : E.left(`--connect-timeout ${value}: not a number of seconds`)
    }
    case 'format':
      return FORMATS.includes(value)
        ? E.right({ ...result, format: value })
        : E.left(`--format ${value}: choose from ${FORMATS.join(', ')}`)
    default:
      return E.right({ ...result, [field]: value })
  }
}

/** The configuration options in `args`, including those that have a short form. */
export const settingsOf = ({
  settings = [],
  keyring,
  monHost,
}: CephArguments): NonNullable<CephArguments['settings']> => [
  ...settings,
  ...(keyring === undefined ? [] : [['keyring', keyring] as const]),
  ...(monHost === undefined ? [] : [['mon_host', monHost] as const]),
]
