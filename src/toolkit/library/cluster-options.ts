/** The options of `startCluster`, under the library's names and under those of the command line. */
import * as E from 'fp-ts/lib/Either.js'
import type { GatewayIdentity, GatewayOptions, GatewayUser } from '../launch/gateway/gateway-options.ts'
import type { BaseClusterOptions } from './contract.ts'
import { ofType, optionsProblem, type OptionTypes } from './option-names.ts'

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

const [TEXT, NUMBER, FLAG] = [ofType('string'), ofType('number'), ofType('boolean')]

const IDENTITY: OptionTypes<GatewayIdentity> = {
  name: TEXT,
  tenant: TEXT,
  displayName: TEXT,
  email: TEXT,
  caps: TEXT,
}
const USER: OptionTypes<GatewayUser> = { ...IDENTITY, accessKey: TEXT, secretKey: TEXT }
const GATEWAY: OptionTypes<GatewayOptions> = {
  ...{ port: NUMBER, address: TEXT, hostname: TEXT, tls: FLAG, accessKey: TEXT, secretKey: TEXT },
  buckets: ofType('array'),
  mainUser: { ...ofType('object'), inner: IDENTITY },
  users: { ...ofType('array'), inner: USER },
}
const TYPES: OptionTypes<ClusterOptions> = {
  ...{
    monitors: NUMBER,
    options: ofType('object'),
    folder: TEXT,
    portBase: NUMBER,
    inProcess: FLAG,
    cephMon: FLAG,
  },
  ...{ release: ofType('string', 'number'), keyType: TEXT, cephRoot: TEXT, pools: ofType('array') },
  ...{ osds: NUMBER, osdStore: TEXT, osdSize: ofType('string', 'number') },
  ...{ managers: NUMBER, metadataServers: NUMBER, simulate: NUMBER, like: TEXT },
  rgw: { ...ofType('boolean', 'object'), inner: GATEWAY },
  ...{ dir: TEXT, port: NUMBER, pool: ofType('string', 'array'), set: ofType('object', 'string', 'array') },
}

const isTexts = (value: unknown): value is string | readonly string[] =>
  typeof value === 'string' || Array.isArray(value)

const settingsOf = (set: ClusterOptions['set']): NonNullable<ClusterOptions['options']> =>
  isTexts(set)
    ? Object.fromEntries(
        [set].flat().map((text) => [text.replace(/=.*/s, ''), text.replace(/^[^=]*=?/, '')] as const),
      )
    : { ...set }

/** Names an option that has two values, under its two names. */
const contradiction = ({ dir, folder, port, portBase, set, options }: ClusterOptions): string | undefined => {
  const settings = settingsOf(set)
  type Value = string | number | boolean | undefined
  const pairs: readonly (readonly [string, Value, string, Value])[] = [
    ['dir', dir, 'folder', folder] as const,
    ['port', port, 'portBase', portBase] as const,
    ...Object.entries(options ?? {}).map(
      ([name, value]) => [`set.${name}`, settings[name], `options.${name}`, value] as const,
    ),
  ]
  const [alias, , name] = pairs.find(([, a, , b]) => String(a ?? b) !== String(b ?? a)) ?? []
  return alias && `startCluster has got different values for ${alias} and ${name ?? ''}; give only one`
}

/** Returns the options under the library's names. Errors: a message for the user. */
export const normalizeOptions = (given: ClusterOptions): E.Either<string, ClusterOptions> => {
  const problem = optionsProblem('startCluster', given, TYPES) ?? contradiction(given)
  if (problem !== undefined) return E.left(problem)
  const { dir, port, pool, set, ...rest } = given
  const [folder, portBase] = [rest.folder ?? dir, rest.portBase ?? port]
  if (folder === '')
    return E.left("startCluster has got an empty folder; for the current directory, give '.'")
  const merged = {
    ...rest,
    ...{ folder, portBase },
    ...(pool === undefined ? {} : { pools: [rest.pools ?? [], pool].flat() }),
    ...(set === undefined ? {} : { options: { ...settingsOf(set), ...rest.options } }),
  }
  const isGiven = ([, value]: readonly [string, unknown]): boolean => value !== undefined && value !== null
  return E.right(Object.fromEntries(Object.entries(merged).filter(isGiven)))
}
