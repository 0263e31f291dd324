/** Finds and reads a program's configuration file. Source: ceph src/common/config.cc md_config_t::parse_config_files. */
import * as E from 'fp-ts/lib/Either.js'
import { basename, join } from 'node:path'
import { fileText } from '#base/text.ts'
import { EMPTY_CONF, oldSectionWarning, parseConfFile, type ConfFile } from '#ceph/config/conf-file.ts'
import { readLimited, tooLarge } from '#io/os/read-file.ts'
import { splitSearchList } from './keyring-path.ts'

export type Environment = Readonly<Record<string, string | undefined>>

export interface FoundConf {
  readonly path: string | undefined
  readonly conf: ConfFile
  readonly warnings: readonly string[]
}

export const NO_FILE: FoundConf = { path: undefined, conf: EMPTY_CONF, warnings: [] }

export const DEFAULT_CLUSTER = 'ceph'

interface ConfSearch {
  /** One file, or a comma-separated list. */
  readonly conf?: string | undefined
  readonly cluster?: string | undefined
  /** Replaces the variables in a path, such as `$cluster`. */
  readonly expand?: (path: string) => string
  /** A monitor's data directory, if it is known before the file is read. */
  readonly dataDirectory?: string | undefined
}

/**
 * Parses the first readable configuration file in the search list. Errors: a message for the user, when that file has bad syntax, or
 * when none of the files specified with --conf or CEPH_CONF can be read.
 *
 * Differs (accepts): When no other configuration file is found, a monitor reads `config` in its data directory, where cephadm keeps it.
 * Ceph's search list begins with this file, but none of its programs reads it there.
 */
export const findConf = (args: ConfSearch, env: Environment): E.Either<string, FoundConf> => {
  const specifiedPaths = args.conf ?? env['CEPH_CONF']
  const cluster = args.cluster ?? DEFAULT_CLUSTER
  const paths = (specifiedPaths === undefined
    ? undefined
    : splitSearchList(specifiedPaths).map(args.expand ?? String)) ?? [
    `/etc/ceph/${cluster}.conf`,
    `${env['HOME'] ?? ''}/.ceph/${cluster}.conf`,
    `${cluster}.conf`,
    ...(args.dataDirectory === undefined ? [] : [join(args.dataDirectory, 'config')]),
  ]
  for (const path of paths) {
    const bytes = readLimited(path, 'configuration')
    if (E.isLeft(bytes) && bytes.left === tooLarge('configuration'))
      return E.left(`global_init: error reading config file. ${path}: ${bytes.left}`)
    if (E.isLeft(bytes)) continue
    return E.bimap(
      (why: string) => `global_init: error reading config file. ${why}`,
      (conf: ConfFile): FoundConf => {
        const warning = oldSectionWarning(conf)
        return { path, conf, warnings: warning === undefined ? [] : [warning] }
      },
    )(parseConfFile(fileText(bytes.right)))
  }
  return specifiedPaths === undefined
    ? E.right({ ...NO_FILE, warnings: ['did not load config file, using default settings.'] })
    : E.left(`global_init: unable to open config file from search list ${specifiedPaths}`)
}

/**
 * Derives the cluster name from the configuration file's name: `x.conf` belongs to cluster x. Source: ceph src/common/config.cc
 * md_config_t::get_cluster_name.
 */
export const clusterOfConf = (path: string | undefined): string => {
  const name = path === undefined ? '' : basename(path)
  return name.endsWith('.conf') && name.length > '.conf'.length
    ? name.slice(0, -'.conf'.length)
    : DEFAULT_CLUSTER
}

/** Returns the default value of `mon_data`. */
export const defaultDataDirectory = (cluster = DEFAULT_CLUSTER, id = ''): string =>
  `/var/lib/ceph/mon/${cluster}-${id}`

/**
 * Returns the arguments in CEPH_ARGS followed by the command line's. Arguments after `--`, from either source, come last.
 * Source: ceph src/common/ceph_argparse.cc env_to_vec.
 */
export const mergeCephArgs = (env: Environment, argv: readonly string[]): readonly string[] => {
  const words = (env['CEPH_ARGS'] ?? '').split(' ').filter((word) => word !== '')
  const [envArgs, cliArgs] = [words, argv].map(splitAtDashes)
  const afterDashes = [...(envArgs?.afterDashes ?? []), ...(cliArgs?.afterDashes ?? [])]
  return [
    ...(envArgs?.options ?? []),
    ...(cliArgs?.options ?? []),
    ...(afterDashes.length === 0 ? [] : ['--', ...afterDashes]),
  ]
}

const splitAtDashes = (
  words: readonly string[],
): { readonly options: readonly string[]; readonly afterDashes: readonly string[] } => {
  const at = words.indexOf('--')
  return at < 0
    ? { options: words, afterDashes: [] }
    : { options: words.slice(0, at), afterDashes: words.slice(at + 1) }
}
