/** The options of `startCluster`, under the library's names and under those of the command line. */
import type { GatewayIdentity, GatewayOptions, GatewayUser } from '../launch/gateway-options.ts'
import type { BaseClusterOptions } from './cluster.ts'
import { type KnownNames, unknownNameWarnings } from './option-names.ts'

export interface ClusterOptions extends BaseClusterOptions {
  /** Number of monitors, from 1 to 9; the default is 3. */
  readonly monitors?: number
  /** Additional options for the cluster's ceph.conf, by Ceph option name, and those of manager modules, as `mgr/MODULE/OPTION`. */
  readonly options?: Readonly<Record<string, string | number | boolean>>
  /**
   * The cluster's directory. It is kept, and the next start continues with its data. Without it the cluster is in the system's
   * temporary directory, and is deleted when the cluster stops.
   */
  readonly folder?: string
  /** The first port; each monitor uses two. By default, or with 0, free ports are chosen. */
  readonly portBase?: number
  /** The command line's name for `folder`. */
  readonly dir?: string
  /** The command line's name for `portBase`. */
  readonly port?: number
  /** The command line's name for `pools`. */
  readonly pool?: string | readonly string[]
  /** The command line's name for `options`, which may also be given as `NAME=VALUE`. */
  readonly set?: ClusterOptions['options'] | string | readonly string[]
}

const IDENTITY: KnownNames<GatewayIdentity> = {
  name: true,
  tenant: true,
  displayName: true,
  email: true,
  caps: true,
}
const USER: KnownNames<GatewayUser> = { ...IDENTITY, accessKey: true, secretKey: true }
const GATEWAY: KnownNames<GatewayOptions> = {
  ...{ port: true, address: true, hostname: true, tls: true, accessKey: true, secretKey: true },
  ...{ buckets: true, mainUser: IDENTITY, users: USER },
}
const NAMES: KnownNames<ClusterOptions> = {
  ...{ monitors: true, options: true, folder: true, portBase: true, inProcess: true, pools: true },
  ...{ release: true, keyType: true, cephRoot: true, osds: true, osdStore: true, osdSize: true },
  ...{ managers: true, metadataServers: true, rgw: GATEWAY, simulate: true, like: true },
  ...{ dir: true, port: true, pool: true, set: true },
}

const isTexts = (value: unknown): value is string | readonly string[] =>
  typeof value === 'string' || Array.isArray(value)

const settingsOf = (set: NonNullable<ClusterOptions['set']>): ClusterOptions['options'] =>
  isTexts(set)
    ? Object.fromEntries(
        [set].flat().map((text) => [text.replace(/=.*/s, ''), text.replace(/^[^=]*=?/, '')] as const),
      )
    : set

/** Returns the options under the library's names, which take precedence, and the warnings about those that are ignored. */
export const normalizeOptions = (
  given: ClusterOptions,
): { readonly options: ClusterOptions; readonly warnings: readonly string[] } => {
  const { dir, port, pool, set, ...rest } = given
  const { folder = dir, portBase = port } = rest
  const conflict = (alias: string, name: string): string =>
    `warning: the option ${alias} is ignored, because ${name} is given too`
  return {
    options: {
      ...rest,
      ...(folder === undefined ? {} : { folder }),
      ...(portBase === undefined ? {} : { portBase }),
      ...(pool === undefined ? {} : { pools: [rest.pools ?? [], pool].flat() }),
      ...(set === undefined ? {} : { options: { ...settingsOf(set), ...rest.options } }),
    },
    warnings: [
      ...unknownNameWarnings('startCluster', given, NAMES),
      ...((dir ?? folder) === folder ? [] : [conflict('dir', 'folder')]),
      ...((port ?? portBase) === portBase ? [] : [conflict('port', 'portBase')]),
    ],
  }
}
