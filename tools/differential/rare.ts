/** Cases that need several particular commands in a row. They follow OSD_STEPS. */
import { CLOG } from '#ceph/codec/type/log-entry.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import { POOL_OP } from '#ceph/message/pool-op.ts'
import { SENDERS } from './daemon-step.ts'
import { commandsOf } from './generate.ts'
import { FAILOVERS, mergeSteps, osdSays } from './generate-message.ts'
import { REQUESTS } from './librados-step.ts'
import type { Step } from './step.ts'

const SURE = { yes_i_really_mean_it: true }
const poolSet = (pool: string, name: string, val: string): Step => ({
  prefix: 'osd pool set',
  pool,
  var: name,
  val,
})
const fsSet = (name: string, val: string): Step => ({ prefix: 'fs set', fs_name: 'f0', var: name, val })
const poolOp = (op: number, pool: number): Step => ({ prefix: 'pool-op', op, pool, name: 'a', snap: 2 })
const authorize = (entity: string, ...caps: string[]): Step => ({
  prefix: 'fs authorize',
  filesystem: 'f0',
  entity,
  caps,
})

const SNAPSHOTS: readonly Step[] = [
  ...['p1', 'p2', 'p3', 'p4'].map((pool) => ({ prefix: 'osd pool create', pool, pg_num: 4 })),
  { prefix: 'fs new', fs_name: 'f0', metadata: 'p1', data: 'p2' },
  ...['p2', 'p3'].map((pool) => ({ prefix: 'osd pool mksnap', pool, snap: 'a' })),
  poolOp(POOL_OP.CREATE_SNAP, 2),
  poolOp(POOL_OP.CREATE_UNMANAGED_SNAP, 2),
  { prefix: 'fs add_data_pool', fs_name: 'f0', pool: 'p3' },
  { prefix: 'osd pool force-remove-snap', pool: 'p3' },
  { prefix: 'osd pool rmsnap', pool: 'p3', snap: 'a' },
  poolOp(POOL_OP.CREATE_UNMANAGED_SNAP, 4),
  poolOp(POOL_OP.DELETE_UNMANAGED_SNAP, 4),
  { prefix: 'auth caps', entity: 'client.r', caps: ['mon', 'allow r', 'osd', 'allow rw namespace=a'] },
  { ...poolOp(POOL_OP.CREATE_UNMANAGED_SNAP, 4), as: 'client.r' },
]

const fileSystems = (release: number): readonly Step[] => [
  // A rank becomes active, stops, and fails while it starts again.
  ...['false', 'false', 'true', 'false'].flatMap((val) => [fsSet('down', val), { prefix: 'beacon', id: 0 }]),
  // Older releases differ on purpose, so there the start ends first; see service/mdsmap/remove-daemon.ts.
  ...(release < RELEASE.tentacle ? [{ prefix: 'beacon', id: 0 }] : []),
  { prefix: 'mds fail', role_or_gid: 'm0' },
  fsSet('max_mds', '2'),
  fsSet('down', 'false'),
  fsSet('bal_rank_mask', 'all'),
  { prefix: 'beacon', id: 0 },
  { prefix: 'mds last-seen', id: 'm0' },
  authorize('client.u0', '/', 'r', 'root_squash'),
  authorize('client.u0', '/', 'rw'),
  authorize('client.u1', '/', '*'),
  { prefix: 'auth add', entity: 'client.u2', caps: ['mds', 'allow r fsname=f0 path=/a root_squash uid=1'] },
  { prefix: 'auth get-or-create-pending', entity: 'client.u0' },
  authorize('client.u3', '/', 'r'),
  { prefix: 'auth get-or-create-pending', entity: 'client.u3' },
  ...['r', 'rw'].map((flags) => authorize('client.u3', '/', flags)),
  { prefix: 'fs rename', fs_name: 'f0', new_fs_name: 'f1', ...SURE },
  { prefix: 'fs rename', fs_name: 'f3', new_fs_name: 'f0', ...SURE, as: 'client.fs' },
  ...[1, 2].map((id) => ({ prefix: 'beacon', id })),
  { prefix: 'fs new', fs_name: 'f2', metadata: 'p4', data: 'p4', set: ['set', 'max_mds', '2'] },
]

const ERASURE: readonly Step[] = [
  ...[
    'stripe_unit=4K',
    'stripe_unit=6K',
    'crush-num-failure-domains=4',
    'plugin=jerasure technique=blaum_roth',
    'plugin=isa technique=cauchy',
  ].flatMap((more, i) => [
    {
      prefix: 'osd erasure-code-profile set',
      name: `e${i}`,
      profile: `k=2 m=2 ${more}`.split(' '),
      force: true,
    },
    {
      prefix: 'osd pool create',
      pool: `e${i}`,
      pg_num: 2,
      pool_type: 'erasure',
      erasure_code_profile: `e${i}`,
    },
    { prefix: 'osd pg-temp', pgid: `${5 + i}.1`, id: [0, 1, 2, 3] },
    poolSet(`e${i}`, 'allow_ec_optimizations', 'true'),
  ]),
  { prefix: 'pg repeer', pgid: '5.0' },
  ...['5.0', '5.1', '5.40'].map((pgid) => ({ prefix: 'pg map', pgid })),
  poolSet('e0', 'allow_ec_overwrites', 'false'),
  poolSet('e0', 'read_ratio', 'x'),
  { prefix: 'osd pool get', pool: 'e0', var: 'read_ratio' },
  { prefix: 'osd erasure-code-profile set', name: 'wide', profile: ['plugin=jerasure', 'k=100', 'm=30'] },
]

const OTHERS: readonly Step[] = [
  { prefix: 'config rm', who: 'osd.0', name: 'osd_max_backfills', as: 'client.as-osd' },
  ...['base', 'cache'].map((pool) => ({ prefix: 'osd pool create', pool, pg_num: 1 })),
  { prefix: 'osd tier add', pool: 'base', tierpool: 'cache' },
  ...['min_read_recency_for_promote', 'cache_min_flush_age'].map((name) => poolSet('cache', name, '-1')),
  ...[false, true, true].flatMap((force) => [
    { prefix: 'mgr module force disable', module: 'balancer', ...SURE },
    { prefix: 'mgr module enable', module: 'balancer', ...(force ? { force } : {}) },
  ]),
  { prefix: 'osd pool create', pool: 'x', pgp_num: 64, pool_type: 'erasure', rule: 'none' },
  poolSet('base', 'target_size_bytes', '4GiB'),
  { prefix: 'osd pool set-quota', pool: 'base', field: 'max_bytes', val: '4GiB' },
  { prefix: 'osd erasure-code-profile set', name: 'unit', profile: ['stripe_unit=8KiB'] },
  {
    prefix: 'osd pool stretch set',
    pool: 'base',
    peering_crush_bucket_count: 2,
    peering_crush_bucket_target: 2,
    peering_crush_bucket_barrier: 'datacenter',
    crush_rule: 'replicated_rule',
    size: 4,
    min_size: 2,
  },
  ...['json', 'plain'].map((format) => ({ prefix: 'osd pool stretch show', pool: 'base', format })),
  { prefix: 'mgr set', var: 'down', val: 'yes' },
  { prefix: 'osd set-require-min-compat-client', version: 'reef', ...SURE },
  ...[0, 1, 2].flatMap((id) =>
    ['1.0', '1.1', '1.2'].map((pgid) => ({ prefix: 'osd pg-upmap-primary', pgid, id })),
  ),
  { prefix: 'osd rm-pg-upmap-primary', pgid: '5.0' },
  { prefix: 'osd out', ids: ['1', '2'] },
  { prefix: 'osd down', ids: ['2', '3'] },
  ...[0, 4, 5].flatMap((id) =>
    [0, 1, 2, 3].map((seed) => ({ prefix: 'osd primary-temp', pgid: `2.${seed}`, id })),
  ),
  { prefix: 'osd crush class create', class: 'ssd' },
  { prefix: 'osd pool rm', pool: 'e1', pool2: 'e1', yes_i_really_really_mean_it: true },
  { prefix: 'osd crush rule create-erasure', name: 'r1' },
  { prefix: 'osd crush class create', class: 'hdd' },
  { prefix: 'osd crush rule rm', name: 'r1' },
  { prefix: 'osd destroy-actual', id: 2, ...SURE },
  { prefix: 'node ls', type: 'osd' },
  { prefix: 'osd erasure-code-profile rm', name: 'default' },
  { prefix: 'osd crush rule create-erasure', name: 'r0' },
  { prefix: 'osd count-metadata', property: 'osd_objectstore' },
  ...['argonaut', 'optimal'].map((profile) => ({ prefix: 'osd crush tunables', profile })),
  { prefix: 'osd crush move', name: 'h3', args: ['host=h4'] },
  { prefix: 'osd set-group', flags: 'noup', who: ['h4'] },
  { prefix: 'boot', id: 3 },
]

const mgrBeacon = (name: string, available: boolean): Step => ({ prefix: 'mgr-beacon', name, available })

/** A manager reports, is failed, and sends a late beacon. */
const MANAGERS: readonly Step[] = [
  mgrBeacon('a', false),
  mgrBeacon('a', true),
  { prefix: 'mgr-report', objects: 1000, state: 6 },
  { prefix: 'osd pool get-quota', pool: 'p1' },
  { prefix: 'mgr fail' },
  mgrBeacon('a', true),
  ...['a', 'b'].map((name) => mgrBeacon(name, false)),
  { prefix: 'mgr-report', objects: 0, state: 6 },
]

/** One rank reports damaged metadata while another is damaged; then a restricted client asks. */
const DAMAGE: readonly Step[] = [
  ...SNAPSHOTS.slice(0, 5),
  fsSet('max_mds', '2'),
  ...[0, 0, 1, 1].map((id) => ({ prefix: 'beacon', id })),
  { prefix: 'beacon', id: 0, metric: 8 },
  { prefix: 'beacon', id: 1, state: MDS_STATE.DAMAGED },
  fsSet('max_mds', '0'),
  { prefix: 'fs new', fs_name: 'f1', metadata: 'p3', data: 'p3', force: true, fscid: 4 },
  { prefix: 'fs new', fs_name: 'f2', metadata: 'p4', data: 'p4', force: true, fscid: 2 },
  { prefix: 'beacon', id: 2 },
  { prefix: 'status', as: 'client.fs' },
]

/** A primary is chosen in an acting set that the rule forbids. */
const PRIMARIES: readonly Step[] = [
  { prefix: 'osd set-require-min-compat-client', version: 'reef', ...SURE },
  { prefix: 'osd crush move', name: 'osd.1', args: ['host=h0'] },
  { prefix: 'osd pg-temp', pgid: '1.0', id: [0, 1, 2] },
  { prefix: 'osd pg-upmap-primary', pgid: '1.0', id: 2 },
]

const SWAP: readonly Step[] = [
  ...['f1', 'f2'].flatMap((name) => [
    { prefix: 'fs fail', fs_name: name, ...SURE },
    { ...fsSet('refuse_client_session', 'true'), fs_name: name },
  ]),
  ...['yes', 'no'].map((ids) => ({
    prefix: 'fs swap',
    fs1_name: 'f1',
    fs1_id: 4,
    fs2_name: 'f2',
    fs2_id: 2,
    swap_fscids: ids,
    ...SURE,
  })),
]

const AVAILABILITY: readonly Step[] = [
  { prefix: 'config set', who: 'mon', name: 'enable_availability_tracking', value: 'true' },
  { prefix: 'osd pool availability-status' },
  { prefix: 'osd pool clear-availability-status', pool: 'p1' },
]

const failureReports = (target: number, seconds: number): readonly Step[] =>
  [0, 2].map((id) => osdSays(id, 'failure', { target, seconds, flags: OSD_FAILURE.FAILED }))

/** What librados and daemons send. */
const MESSAGES: readonly Step[] = [
  { prefix: 'osd crush rule create-replicated', name: 'r1', root: 'default', type: 'osd' },
  ...[99, 1].map((rule) => ({ prefix: 'pool-op', op: POOL_OP.CREATE, name: 'p5', rule })),
  ...mergeSteps(0, 5, 'p5', 4, true),
  osdSays(0, 'alive'),
  ...[CLOG.info, CLOG.warn].map((level) => osdSays(0, 'log', { level })),
  ...failureReports(5, 200_000),
  { prefix: 'boot', id: 5, again: true },
  { prefix: 'remove-snaps', pool: 2, snaps: [2, 3] },
]

const timeout = (of: string): Step => ({ prefix: 'timeout', of })

/** With ticks: snapshots are purged, a pool reaches its quota, osd.5 fails and is marked out, and osd.4 sends no beacon. */
export const OSD_TIMEOUTS: readonly Step[] = [
  { prefix: 'osd pool create', pool: 'p1' },
  { prefix: 'osd pool set-quota', pool: 'p1', field: 'max_objects', val: '5' },
  { prefix: 'remove-snaps', pool: 1, snaps: [2, 3] },
  mgrBeacon('a', false),
  { prefix: 'mgr-report', objects: 1000, state: 6, purged: true },
  ...failureReports(5, 0),
  ...[0, 1, 2, 3].map((id) => osdSays(id, 'beacon', { seconds: 100_000 })),
  ...['osd-failure', 'down-out', 'osd-beacon', 'expiry'].map(timeout),
]

/** With ticks: a standby replaces an MDS and a manager that send no beacons, and then stops too. */
export const BEACON_TIMEOUTS: readonly Step[] = [
  ...SNAPSHOTS.slice(0, 5),
  ...[0, 0].map((id) => ({ prefix: 'beacon', id })),
  ...[false, true].map((available) => mgrBeacon('a', available)),
  ...Object.entries(FAILOVERS).flatMap(([of, steps]) => [...steps, timeout(of)]),
]

/** Each needs a cluster of its own. */
export const rareSequences = (release: number): readonly (readonly Step[])[] => {
  const offered = new Set([
    ...Object.keys(REQUESTS),
    ...Object.keys(SENDERS),
    'node ls',
    ...commandsOf(release).map(({ prefix }) => prefix),
  ])
  return [
    [...SNAPSHOTS, ...fileSystems(release), ...ERASURE, ...MANAGERS, ...OTHERS],
    [...DAMAGE, ...PRIMARIES, ...SWAP, ...AVAILABILITY, ...MESSAGES],
  ].map((steps) => steps.filter(({ prefix }) => offered.has(prefix)))
}
