/**
 * Loads the options of a monitor or client, in increasing order of precedence: defaults, configuration file, environment, command line.
 *
 * Source: ceph src/global/global_init.cc, src/common/config.cc md_config_t::parse_config_files.
 */
import * as E from 'fp-ts/lib/Either.js'
import { hostname } from 'node:os'
import { append } from '#base/append.ts'
import { fileText } from '#base/text.ts'
import { confValues, type ConfFile } from '#ceph/config/conf-file.ts'
import { expand, type Identity } from '#ceph/config/expand.ts'
import { Options, type OptionError } from '#ceph/config/options.ts'
import { defaultsOfVersion, VERSION_VARIABLE } from '#ceph/map/release.ts'
import { fileOfArgument, readLimited } from '#io/os/read-file.ts'
import {
  clusterOfConf,
  DEFAULT_CLUSTER,
  defaultDataDirectory,
  findConf,
  NO_FILE,
  type Environment,
  type FoundConf,
} from './find-conf.ts'
import type { MonArguments } from './mon-arguments.ts'

export interface LoadedOptions {
  readonly options: Options
  /** The file that was read; undefined when none was found. */
  readonly confPath: string | undefined
  readonly conf: ConfFile
  /** Non-fatal problems, to be shown to the user. */
  readonly warnings: readonly string[]
}

// Defaults that differ from those of other daemons. Source: ceph src/ceph_mon.cc main; `rbd_default_features` is given
// as a numeric bit mask.
const MON_DEFAULTS: ReadonlyMap<string, string> = new Map([
  ['keyring', '$mon_data/keyring'],
  ['leveldb_write_buffer_size', '33554432'],
  ['leveldb_cache_size', '536870912'],
  ['leveldb_block_size', '65536'],
  ['leveldb_compression', 'false'],
  ['leveldb_log', ''],
  ['rbd_default_features', '61'],
])

/** The command line arguments that affect the options. */
export type ConfArguments = Pick<MonArguments, 'conf' | 'cluster' | 'id' | 'settings' | 'problems'> &
  Partial<Pick<MonArguments, 'defaults'>> & {
    /** The entity type under which a client logs in, if it is not `client`. */
    readonly entityType?: string
  }

/**
 * Merges the options from all sources. Errors: a message for the user, when the specified configuration file cannot be read, or the file
 * that was found has bad syntax.
 */
export const loadOptions = (
  args: ConfArguments,
  env: Environment,
  type: 'mon' | 'client' = 'mon',
): E.Either<string, LoadedOptions> => {
  const argumentValue = (option: string): string | undefined =>
    args.settings.findLast(([name]) => name === option)?.[1]
  const isConfFileDisabled = argumentValue('no_config_file') === 'true'
  const dataDirectory = argumentValue('mon_data') ?? defaultDataDirectory(args.cluster, args.id)
  const identityIn = (cluster: string): Identity => ({
    cluster,
    type: args.entityType ?? type,
    id: args.id ?? 'admin',
    host: hostname().split('.', 1)[0] ?? '',
    pid: process.pid,
    home: env['HOME'] ?? '',
  })
  const search = {
    conf: args.conf,
    cluster: args.cluster,
    expand: (path: string) => expand(path, identityIn(args.cluster ?? DEFAULT_CLUSTER), () => undefined),
    ...(type === 'mon' ? { dataDirectory } : {}),
  }
  return E.map((found: FoundConf): LoadedOptions => {
    const identity = identityIn(args.cluster ?? clusterOfConf(found.path))
    const keyring = env['CEPH_KEYRING']
    const layers = [
      ['default', type === 'mon' ? [...MON_DEFAULTS, ...defaultsOfVersion(env[VERSION_VARIABLE])] : []],
      ['default', args.defaults ?? []],
      ['file', confValues(found.conf, [`${identity.type}.${identity.id}`, identity.type, 'global'])],
      ['env', keyring === undefined ? [] : [['keyring', keyring] as const]],
      ['cmdline', args.settings.map(resolveKeyfile)],
    ] as const
    let options = Options.of(identity)
    const warnings = [...found.warnings, ...args.problems]
    for (const [level, entries] of layers) {
      const next = options.withAll(level, entries)
      options = next.options
      append(
        warnings,
        next.errors.filter((error) => level !== 'file' || isBadValue(error)).map(settingProblem),
      )
    }
    const host = options.string('host')
    return {
      options: host === '' ? options : options.withIdentity({ ...identity, host }),
      confPath: found.path,
      conf: found.conf,
      warnings,
    }
  })(isConfFileDisabled ? E.right(NO_FILE) : findConf(search, env))
}

/**
 * Replaces a `keyfile` setting with a `key` setting that holds the file's content. Source: ceph src/common/config.cc
 * md_config_t::parse_argv.
 */
const resolveKeyfile = (setting: readonly [string, string]): readonly [string, string] => {
  const [name, path] = setting
  if (name !== 'keyfile') return setting
  const key = E.map(fileText)(readLimited(fileOfArgument(path), 'configuration'))
  return E.isLeft(key) ? setting : ['key', key.right.trim()]
}

// Whether an error in a configuration file is reported. Unknown options are not: the file may contain options of other programs and of
// other releases.
const isBadValue = (error: OptionError): boolean => error._tag === 'InvalidValue'

const settingProblem = (error: OptionError): string => {
  switch (error._tag) {
    case 'InvalidValue':
      return `parse error setting '${error.name}' to '${error.text}'${error.why === '' ? '' : ` (${error.why})`}\n`
    case 'UnknownOption':
      return `unknown option '${error.name}'\n`
    case 'NotAtRuntime':
      return `Configuration option '${error.name}' may not be modified at runtime\n`
  }
}
