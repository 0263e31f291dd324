/**
 * The environment of a local cluster's clients and daemons, without the variables that are meant for the user's real cluster.
 *
 * CEPH_CONF replaces Ceph's search for a configuration file, and the cluster's ceph.conf replaces the default keyrings, sockets, logs and
 * data directories. Only the variables below take precedence over that file. The others that Ceph reads, such as CEPH_LIB and
 * POD_MEMORY_LIMIT, describe the machine, and are passed on.
 *
 * Source: ceph src/common/config.cc md_config_t::parse_env, parse_config_files; src/test/librados/test.cc for CEPH_CLIENT_ID.
 */
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { shellQuote } from '#base/shell-quote.ts'
import { OPTIONS } from '#ceph/config/option.ts'
import { buildPrefixes } from './ceph/development-files.ts'
import type { ClusterFiles } from './local-cluster.ts'

/** Numbers and switches that decide how a cluster is found or entered, or how a process runs. */
const ACCESS_OPTION = /^(?:no_|ms_|auth_|cephx_|daemonize)/

/** Other options may name a cluster, a user, a pool or a file. */
const suitsAnyCluster = (argument: string): boolean => {
  const name = /^--([\w-]+)/.exec(argument)?.[1]?.replaceAll('-', '_') ?? ''
  const option = OPTIONS.get(name)
  if (option === undefined || ACCESS_OPTION.test(name)) return false
  const isText = ['str', 'addr', 'addrvec', 'uuid'].includes(option.type)
  return (
    !isText || option.subsystem === true || option.enumValues !== undefined || name === 'rbd_default_features'
  )
}

/** The options in CEPH_ARGS, each with its value. */
const argumentsOf = ({ CEPH_ARGS = '' }: NodeJS.ProcessEnv): readonly string[] =>
  CEPH_ARGS.trim()
    .split(/\s(?=-\D)/)
    .filter((argument) => argument !== '')

/** What a local cluster inherits of CEPH_ARGS: of `-m 10.0.0.1 --debug-ms 1`, only `--debug-ms 1`. */
const localArguments = (inherited: NodeJS.ProcessEnv): string =>
  argumentsOf(inherited).filter(suitsAnyCluster).join(' ')

/** An undefined value removes the variable from the environment of a child process. */
export const withoutOverrides = (inherited: NodeJS.ProcessEnv) => ({
  CEPH_ARGS: localArguments(inherited) || undefined,
  CEPH_KEYRING: undefined,
  CEPH_CLIENT_ID: undefined,
})

/** Names what `withoutOverrides` removes, without the values, which may be keys. */
export const overrideWarnings = (inherited: NodeJS.ProcessEnv): readonly string[] => {
  const removed = [
    ...argumentsOf(inherited).flatMap((one) =>
      suitsAnyCluster(one) ? [] : `${one.replace(/[\s=].*/s, '')} in CEPH_ARGS`,
    ),
    ...['CEPH_KEYRING', 'CEPH_CLIENT_ID'].filter((name) => name in inherited),
  ]
  return removed.length === 0
    ? []
    : [`warning: ignoring ${removed.join(', ')}, which may be meant for another cluster`]
}

/** The directory with Ceph's tools, in a cluster whose programs are not the installed ones. */
export const toolsDirectory = ({ directory }: ClusterFiles): string => join(directory, 'ceph-bin')

/** Puts the cluster's tools first in PATH, if it has any. */
export const pathVariable = (cluster: ClusterFiles, { PATH = '/usr/bin:/bin' }: NodeJS.ProcessEnv) =>
  existsSync(toolsDirectory(cluster)) ? { PATH: `${toolsDirectory(cluster)}${delimiter}${PATH}` } : {}

/** Lets compilers find the headers and libraries of the cluster's release, if they have been fetched. */
export const buildVariables = (
  cluster: ClusterFiles,
  inherited: NodeJS.ProcessEnv,
): Readonly<Record<string, string>> =>
  Object.fromEntries(
    buildPrefixes(cluster).map(([name, value, separator]) => {
      const rest = inherited[name] ?? ''
      return [name, rest === '' ? value : value + separator + rest]
    }),
  )

/** The variables that select the cluster, for a caller that can only add variables to `inherited`. */
export const cephVariables = (
  cluster: ClusterFiles,
  inherited: NodeJS.ProcessEnv,
): Readonly<Record<string, string>> => ({
  ...pathVariable(cluster, inherited),
  ...buildVariables(cluster, inherited),
  CEPH_CONF: cluster.conf,
  CEPH_ARGS: localArguments(inherited),
  // Ceph would use an empty value of these two.
  ...('CEPH_KEYRING' in inherited ? { CEPH_KEYRING: join(cluster.directory, 'keyring') } : {}),
  ...('CEPH_CLIENT_ID' in inherited ? { CEPH_CLIENT_ID: 'admin' } : {}),
})

/** The shell commands that select the cluster. */
export const shellCommands = (cluster: ClusterFiles): readonly string[] => [
  'unset CEPH_ARGS CEPH_KEYRING CEPH_CLIENT_ID',
  `export CEPH_CONF=${shellQuote(cluster.conf)}`,
  ...(existsSync(toolsDirectory(cluster))
    ? [`export PATH=${shellQuote(toolsDirectory(cluster))}:"$PATH"`]
    : []),
  ...buildPrefixes(cluster).map(
    ([name, value, separator]) => `export ${name}=${shellQuote(value)}"\${${name}:+${separator}$${name}}"`,
  ),
]
