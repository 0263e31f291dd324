/**
 * Finds options that are valid one by one, but keep a local cluster from serving when they are combined with each other or with its
 * daemons. They get a warning before anything starts. They are not refused: a test may want such a cluster, or repair it.
 */
import { OPTIONS } from '#ceph/config/option.ts'

interface ConflictContext {
  /** The value that the cluster's ceph.conf will have; undefined for the default. */
  readonly valueOf: (name: string) => string | undefined
  readonly osds: number
  /** Whether there are daemons besides the monitors. */
  readonly hasDaemons: boolean
  readonly rgw: boolean
}

const CONFLICT_WARNING = 'warning: the cluster may not start: '

export const isConflictWarning = (text: string): boolean => text.startsWith(CONFLICT_WARNING)

/** The options of the two ends of a connection, and the option with the methods that its server accepts. */
const MONITOR_CONNECTIONS = [
  ['ms_mon_client_mode', 'ms_mon_service_mode', 'auth_service_required'],
  ['ms_mon_cluster_mode', 'ms_mon_cluster_mode', 'auth_cluster_required'],
] as const
/** Source: ceph src/auth/AuthRegistry.cc get_supported_methods. */
const DAEMON_CONNECTIONS = [
  ['ms_client_mode', 'ms_service_mode', 'auth_service_required'],
  ['ms_cluster_mode', 'ms_cluster_mode', 'auth_cluster_required'],
] as const

const isFalse = (value: string | undefined): boolean => /^(?:false|0)$/i.test(value ?? '')

const connectionConflicts = ({ valueOf, hasDaemons }: ConflictContext): readonly string[] => {
  // Where it is set, it replaces the three other options.
  const sourceOf = (name: string): string =>
    name.startsWith('auth_') && (valueOf('auth_supported') ?? '') !== '' ? 'auth_supported' : name
  const listOf = (name: string): readonly string[] =>
    (valueOf(sourceOf(name)) ?? OPTIONS.get(name)?.default ?? '').split(/[\s,;]+/)
  const shown = (name: string): string => `${sourceOf(name)} (${listOf(name).join(' ')})`
  const common = (a: string, b: string): readonly string[] =>
    listOf(a).filter((one) => listOf(b).includes(one))
  const disjoint = (a: string, b: string): readonly string[] =>
    common(a, b).length > 0
      ? []
      : [`${shown(a)} and ${shown(b)} have nothing in common; give them the same value`]
  const hasKeys = (name: string): boolean => listOf(name).includes('cephx')
  const [cluster, service, client] = [
    'auth_cluster_required',
    'auth_service_required',
    'auth_client_required',
  ]
  return [
    ...disjoint(client, service),
    ...(hasDaemons && hasKeys(cluster) !== (hasKeys(service) && hasKeys(client))
      ? [
          `${shown(cluster)} differs from what clients use, so daemons may reject them; give all auth_*_required the same value`,
        ]
      : []),
    ...[...MONITOR_CONNECTIONS, ...(hasDaemons ? DAEMON_CONNECTIONS : [])].flatMap(([from, to, methods]) => {
      if (common(from, to).length === 0) return disjoint(from, to)
      const name = [from, to].find((one) => !listOf(one).includes('crc'))
      // Source: ceph src/auth/AuthRegistry.cc get_supported_modes.
      return name === undefined || hasKeys(methods)
        ? []
        : [`${shown(name)} needs cephx, which ${shown(methods)} lacks; add crc to ${name}`]
    }),
  ]
}

const placementConflicts = ({ valueOf, osds }: ConflictContext): readonly string[] => {
  const numberOf = (name: string): number => Number(valueOf(name) ?? NaN)
  const size = numberOf('osd_pool_default_size') || Math.min(osds, 3)
  const isSpread = numberOf('osd_crush_chooseleaf_type') > 0
  const tooMany = `osd_pool_default_size is ${size}, but the cluster has ${osds === 1 ? 'one OSD' : `${osds} OSDs`}`
  const problems: readonly (readonly [holds: boolean, text: string])[] = [
    [size > osds, `${tooMany}; add OSDs, or lower it`],
    [
      isSpread && size > 1,
      `osd_crush_chooseleaf_type puts ${size} copies on different hosts or racks, but all OSDs are on one host; set it to 0`,
    ],
    [
      isFalse(valueOf('osd_crush_update_on_start')),
      'without osd_crush_update_on_start, the OSDs are not in the CRUSH map, and pools store nothing until you add them',
    ],
    [
      numberOf('osd_crush_initial_weight') === 0 && size > 1,
      'with an osd_crush_initial_weight of 0, pools lack copies until you reweight the OSDs',
    ],
    [
      /\broot=(?!default\b)/.test(valueOf('crush_location') ?? ''),
      'crush_location puts the OSDs outside the root default, which pools use; leave its root out',
    ],
    [
      valueOf('osd_pool_default_type') === 'erasure',
      'with osd_pool_default_type erasure, pools need an OSD for each chunk, and cannot hold the metadata of S3 or CephFS',
    ],
  ]
  return osds === 0 ? [] : problems.flatMap(([holds, text]) => (holds ? [text] : []))
}

const daemonConflicts = ({ valueOf, hasDaemons, rgw }: ConflictContext): readonly string[] => {
  const lacks = (name: string, word: string): boolean =>
    valueOf(name)
      ?.split(/[\s,;]+/)
      .some((one) => one === word || one === '*') === false
  const problems: readonly (readonly [holds: boolean, text: string])[] = [
    [
      hasDaemons && isFalse(valueOf('ms_bind_ipv4')),
      'ms_bind_ipv4 is off, but the daemons listen on 127.0.0.1; leave it on',
    ],
    [
      hasDaemons && !isFalse(valueOf('ms_bind_ipv6') ?? 'false'),
      'with ms_bind_ipv6, the daemons need an address of IPv6, but they have only 127.0.0.1; leave it off',
    ],
    [
      hasDaemons && isFalse(valueOf('ms_bind_msgr1')) && isFalse(valueOf('ms_bind_msgr2')),
      'ms_bind_msgr1 and ms_bind_msgr2 are both off, so the daemons cannot listen; leave one on',
    ],
    [
      (valueOf('mon_initial_members') ?? '') !== '' && lacks('mon_initial_members', 'a'),
      'mon_initial_members lacks a, the first of the monitors a, b, c and so on; leave it out',
    ],
    [rgw && lacks('osd_class_load_list', 'rgw'), 'the S3 gateway needs rgw in osd_class_load_list'],
    [rgw && lacks('rgw_enable_apis', 's3'), 'the gateway serves no S3 without s3 in rgw_enable_apis'],
  ]
  return problems.flatMap(([holds, text]) => (holds ? [text] : []))
}

export const conflictWarnings = (context: ConflictContext): readonly string[] =>
  [...connectionConflicts(context), ...placementConflicts(context), ...daemonConflicts(context)].map(
    (text) => CONFLICT_WARNING + text,
  )
