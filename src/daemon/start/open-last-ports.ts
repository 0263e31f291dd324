/**
 * Opens the ports on which the monitor listened last time, as the first step of its process: half a second before the
 * monitor can reply. Clients and peers that connect in the meantime wait. If they were refused, they would retry only after
 * a delay that doubles each time, up to 15 s.
 *
 * The option table is not loaded for this, as that takes too long. If the full option parser would choose another data directory, this
 * module finds no ports, or ports that the monitor closes again: the monitor listens on the addresses in its monmap.
 */
import * as E from 'fp-ts/lib/Either.js'
import { hostname } from 'node:os'
import { confValues } from '#ceph/config/conf-file.ts'
import { expand } from '#ceph/config/expand.ts'
import { splitArgument } from '#ceph/config/split-argument.ts'
import { EarlyPort } from '#io/net/early-port.ts'
import {
  mergeCephArgs,
  clusterOfConf,
  defaultDataDirectory,
  findConf,
  type Environment,
} from '../conf/find-conf.ts'
import { readLastPorts } from '../net/last-ports.ts'

/** Options that request a one-shot action, which needs no ports. */
const ONE_SHOT_OPTION =
  /^(-[hv]|--(help|version|mkfs|show_config|show_config_value|inject_monmap|extract_monmap))$/

/** Resolves with the ports that could be opened. */
export const openLastPorts = async (
  argv: readonly string[],
  env: Environment,
): Promise<readonly EarlyPort[]> => {
  const args = mergeCephArgs(env, argv)
  const directory = args.some((arg) => ONE_SHOT_OPTION.test(splitArgument(arg).name))
    ? undefined
    : findDataDirectory(args, env)
  const endpoints = directory === undefined ? [] : readLastPorts(directory)
  const ports = await Promise.all(endpoints.map(({ host, port }) => EarlyPort.open(host, port)))
  return ports.filter((port) => port !== undefined)
}

/** The data directory of the monitor that these arguments start. */
export const findDataDirectory = (args: readonly string[], env: Environment): string | undefined => {
  const id = valueOf(args, '-i', '--id', '--user') ?? valueOf(args, '-n', '--name')?.replace(/^mon[.]/, '')
  const cluster = valueOf(args, '--cluster')
  const dataArgument = valueOf(args, '--mon_data')
  const dataDirectory = dataArgument ?? defaultDataDirectory(cluster, id)
  const found = findConf({ conf: valueOf(args, '-c', '--conf'), cluster, dataDirectory }, env)
  if (id === undefined || E.isLeft(found)) return undefined
  const { conf, path } = found.right
  const values = confValues(conf, [`mon.${id}`, 'mon', 'global'])
  const identity = {
    cluster: cluster ?? clusterOfConf(path),
    type: 'mon',
    id,
    host: hostname().split('.', 1)[0] ?? '',
    pid: process.pid,
    home: env['HOME'] ?? '',
  }
  const directory =
    dataArgument ??
    values.get('mon_data') ??
    valueOf(args, '--default_mon_data') ??
    defaultDataDirectory(identity.cluster, id)
  return expand(directory, identity, (name) => values.get(name))
}

/** Value of the last argument with one of these names: `--name value` or `--name=value`. */
const valueOf = (args: readonly string[], ...names: readonly string[]): string | undefined => {
  const at = args.findLastIndex((arg) => names.includes(splitArgument(arg).name))
  const arg = args[at]
  return arg === undefined ? undefined : (splitArgument(arg).inline ?? args[at + 1])
}
