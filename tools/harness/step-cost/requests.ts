/** For each command that writes to the osdmap, and each message of a daemon: the request number `i` of a burst. */
import { FEATURES_20 } from '#ceph/codec/type/feature.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { crushMapBytes } from '#ceph/map/crush/codec.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import type { Message } from '#ceph/message/message.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import { POOL_OP } from '#ceph/message/pool-op.ts'
import type { CommandJson } from '../service/command-of.ts'
import { bootAt, clientAddrsOf, uuidOf } from '../simulated/large-cluster.ts'
import { blockedIp, OSDS, POOLS, SEEDS } from './scene.ts'

type Fields = (i: number, map: OsdMap) => CommandJson

const SURE = { yes_i_really_mean_it: true }
const none: Fields = () => SURE
const osds =
  (first: number): Fields =>
  (i) => ({ ids: [String(first + i)] })
const osd =
  (first: number, more = {}): Fields =>
  (i) => ({ id: first + i, ...SURE, ...more })
const poolName = (first: number, i = 0): string => `pool${first + i}`
const pool =
  (first: number, more = {}): Fields =>
  (i) => ({ pool: poolName(first, i), ...SURE, ...more })
const pgid = (first: number, i: number): string => `1.${(first + i).toString(16)}`
const pg =
  (first: number, more = {}): Fields =>
  (i) => ({ pgid: pgid(first, i), ...SURE, ...more })
const upOf = (map: OsdMap, i: number) => placementOf(map, pgKey({ pool: 1n, seed: i })).up
const each = (prefixes: readonly string[], fields: Fields) =>
  Object.fromEntries(prefixes.map((prefix) => [prefix, fields]))
const FLAGS = ['noup', 'nodown', 'noin', 'noout']
const RULE = { crush_rule: 'replicated_rule', size: 3, min_size: 2 }
const place: Fields = (i) => ({ id: i, weight: 2, args: ['host=host9', 'rack=rack0', 'root=default'] })
const item: Fields = (i) => ({ name: `osd.${i}` })
const host = (i: number): string => `host${i}`

/** By prefix. A further form of a command has a colon and a word after it. */
export const COMMANDS: Readonly<Record<string, Fields>> = {
  'osd setmaxosd': (i, map) => ({ newmax: map.osds.length + i + 1 }),
  ...each(['osd set-full-ratio', 'osd set-backfillfull-ratio', 'osd set-nearfull-ratio'], (i) => ({
    ratio: 0.9 + i / 1000,
  })),
  'osd set-require-min-compat-client': () => ({ version: 'squid', ...SURE }),
  ...each(
    ['osd pause', 'osd unpause', 'osd set-allow-crimson', 'osd blocklist clear', 'osd blacklist clear'],
    none,
  ),
  ...each(
    ['osd force_healthy_stretch_mode', 'osd force_recovery_stretch_mode', 'osd rm-pg-upmap-primary-all'],
    none,
  ),
  ...each(['osd set', 'osd unset'], () => ({ key: 'noout' })),
  'osd require-osd-release': () => ({ release: 'tentacle' }),
  ...each(
    FLAGS.map((flag) => `osd add-${flag}`),
    osds(OSDS.up),
  ),
  ...each(
    FLAGS.map((flag) => `osd rm-${flag}`),
    osds(OSDS.flagged),
  ),
  ...each(['osd set-group', 'osd unset-group'], (i) => ({ flags: 'noout', who: [host(i)] })),
  'osd blocklist': (i) => ({ blocklistop: 'add', addr: `198.51.100.${i}:0/1` }),
  'osd blocklist:rm': (i) => ({ blocklistop: 'rm', addr: `${blockedIp(i)}:0/1` }),
  'osd blocklist:range': (i) => ({ range: 'range', blocklistop: 'add', addr: `10.200.${i}.0/24` }),
  'osd blacklist': (i) => ({ blacklistop: 'add', addr: `198.51.100.${i}:0/1` }),

  ...each(['osd down', 'osd stop', 'osd out'], osds(OSDS.up)),
  'osd rm': osds(OSDS.new),
  'osd in': osds(OSDS.out),
  ...each(['osd reweight', 'osd primary-affinity'], osd(OSDS.up, { weight: 0.5 })),
  'osd reweightn': (i) => ({ weights: `{"${i}": "1000"}` }),
  ...each(['osd destroy-actual', 'osd purge-actual', 'osd lost'], osd(OSDS.down)),
  'osd purge-new': osd(OSDS.new),
  ...each(['osd create', 'osd new'], (i) => ({ uuid: uuidOf(1e6 + i) })),
  'osd new:again': (i) => ({ uuid: uuidOf(1e6 + i), id: OSDS.destroyed + i }),

  'osd pool mksnap': (i) => ({ pool: poolName(POOLS.named), snap: `new${i}` }),
  'osd pool rmsnap': (i) => ({ pool: poolName(POOLS.named), snap: `s${i}` }),
  'osd pool create': (i) => ({ pool: `new${i}`, pg_num: 1 }),
  ...each(['osd pool delete', 'osd pool rm'], (i) => ({
    pool: poolName(POOLS.plain, i),
    pool2: poolName(POOLS.plain, i),
    yes_i_really_really_mean_it: true,
  })),
  'osd pool rename': (i) => ({ srcpool: poolName(POOLS.plain, i), destpool: `new${i}` }),
  'osd pool set': pool(POOLS.plain, { var: 'min_size', val: '1' }),
  'osd pool set:pg_num': pool(POOLS.plain, { var: 'pg_num', val: '16' }),
  'osd pool set:pg_num_actual': pool(POOLS.plain, { var: 'pg_num_actual', val: '16' }),
  'osd pool set:last': (i, map) => ({ pool: poolName(map.poolMax - i), var: 'min_size', val: '1' }),
  'osd pool set-quota': pool(POOLS.plain, { field: 'max_objects', val: '5' }),
  'osd pool application enable': pool(POOLS.plain, { app: 'rgw' }),
  ...each(
    ['disable', 'set', 'rm'].map((verb) => `osd pool application ${verb}`),
    pool(POOLS.plain, { app: 'rbd', key: 'k', value: 'w' }),
  ),
  'osd pool force-remove-snap': (i) => ({
    pool: poolName(POOLS.removed),
    lower_snapid_bound: 2 * i + 2,
    upper_snapid_bound: 2 * i + 3,
  }),
  'osd pool stretch set': pool(POOLS.plain, {
    ...RULE,
    peering_crush_bucket_count: 1,
    peering_crush_bucket_target: 1,
    peering_crush_bucket_barrier: 'root',
  }),
  'osd pool clear-availability-status': pool(POOLS.plain),
  'osd pool stretch unset': pool(POOLS.stretched, RULE),

  ...each(['pg repeer', 'osd force-create-pg'], pg(SEEDS.free)),
  ...each(['osd pg-temp', 'osd pg-upmap'], pg(SEEDS.free, { id: [0, 8, 16] })),
  'osd pg-upmap-items': (i, map) => ({ pgid: pgid(0, i), id: [upOf(map, i)[0], 99] }),
  ...each(['osd primary-temp', 'osd pg-upmap-primary'], (i, map) => ({
    pgid: pgid(0, i),
    id: upOf(map, i)[1],
  })),
  ...each(
    ['pg-upmap', 'pg-upmap-items', 'pg-upmap-primary', 'primary-temp'].map((what) => `osd rm-${what}`),
    pg(SEEDS.mapped),
  ),

  'osd erasure-code-profile set': (i) => ({ name: `new${i}`, profile: ['k=2', 'm=1'] }),
  'osd erasure-code-profile rm': (i) => ({ name: `e${i}` }),
  ...each(['osd tier add', 'osd tier add-cache'], (i) => ({
    pool: poolName(POOLS.plain, i),
    tierpool: poolName(POOLS.stretched, i),
    size: 1,
  })),
  ...each(['osd tier rm', 'osd tier remove'], (i) => ({
    pool: poolName(POOLS.base, i),
    tierpool: poolName(POOLS.tier, i),
  })),
  'osd tier cache-mode': pool(POOLS.tier, { mode: 'writeback' }),
  'osd tier set-overlay': (i) => ({ pool: poolName(POOLS.base, i), overlaypool: poolName(POOLS.tier, i) }),
  ...each(['osd tier rm-overlay', 'osd tier remove-overlay'], pool(POOLS.overlaid)),

  'osd setcrushmap': (_, map) => ({ input: crushMapBytes(map.crush) }),
  ...each(['osd crush set', 'osd crush add', 'osd crush create-or-move'], place),
  'osd crush add-bucket': (i) => ({ name: `new${i}`, type: 'host' }),
  'osd crush rename-bucket': (i) => ({ srcname: host(i), dstname: `new${i}` }),
  ...each(
    [
      'set-all-straw-buckets-to-straw2',
      'reweight-all',
      'weight-set create-compat',
      'weight-set rm-compat',
    ].map((verb) => `osd crush ${verb}`),
    none,
  ),
  ...each(['osd crush class create', 'osd crush class rm'], (i) => ({ class: `new${i}` })),
  'osd crush class rename': (i) => ({ srcname: i === 0 ? 'hdd' : `new${i - 1}`, dstname: `new${i}` }),
  'osd crush set-device-class': (i) => ({ class: 'hdd', ids: [String(i)] }),
  'osd crush rm-device-class': osds(OSDS.up),
  ...each(['osd crush move', 'osd crush link'], (i) => ({ name: host(i), args: ['root=other'] })),
  'osd crush swap-bucket': (i) => ({ source: host(i), dest: host(i + 10), ...SURE }),
  ...each(['osd crush rm', 'osd crush remove', 'osd crush unlink'], item),
  'osd crush reweight': (i) => ({ name: `osd.${i}`, weight: 2 }),
  'osd crush reweight-subtree': (i) => ({ name: host(i), weight: 2 }),
  'osd crush tunables': () => ({ profile: 'jewel' }),
  'osd crush set-tunable': (i) => ({ tunable: 'straw_calc_version', value: i % 2 }),
  ...each(
    ['simple', 'replicated', 'erasure'].map((kind) => `osd crush rule create-${kind}`),
    (i) => ({ name: `new${i}`, root: 'default', type: 'host' }),
  ),
  'osd crush rule rm': (i) => ({ name: `new${i}` }),
  'osd crush rule rename': (i) => ({
    srcname: i === 0 ? 'replicated_rule' : `new${i - 1}`,
    dstname: `new${i}`,
  }),
  ...each(['osd crush weight-set create', 'osd crush weight-set rm'], pool(POOLS.plain, { mode: 'flat' })),
  ...each(['osd crush weight-set reweight', 'osd crush weight-set reweight-compat'], (i) => ({
    pool: 'pool1',
    item: `osd.${i}`,
    weight: [2],
  })),
}

/** The id of the sender if that is an OSD, and its message. */
type Sent = (i: number, map: OsdMap) => readonly [osd: number | undefined, Message]

const header = ({ epoch, fsid }: OsdMap) => ({ version: BigInt(epoch), epoch, mapEpoch: epoch, fsid })
const about = (map: OsdMap, targetOsd: number) => ({
  ...header(map),
  targetOsd,
  targetAddrs: clientAddrsOf(map, targetOsd),
})
const failure =
  (flags: number): Sent =>
  (i, map) => [50, { _tag: 'MOSDFailure', ...about(map, i), flags, failedForSeconds: 1 }]
const poolOp =
  (op: number): Sent =>
  (i, map) => [
    undefined,
    {
      _tag: 'MPoolOp',
      ...header(map),
      pool: POOLS.removed,
      op,
      snapId: BigInt(2 * i + 2),
      name: '',
      crushRule: -1,
    },
  ]

export const MESSAGES: Readonly<Record<string, Sent>> = {
  MOSDBoot: (i, map) => [OSDS.down + i, { ...bootAt(map.epoch, OSDS.down + i), osdFeatures: FEATURES_20 }],
  MOSDAlive: (i, map) => [i, { _tag: 'MOSDAlive', ...header(map), want: map.epoch }],
  MOSDMarkMeDown: (i, map) => [
    i,
    { _tag: 'MOSDMarkMeDown', ...about(map, i), requestAck: true, downAndDead: true },
  ],
  MOSDMarkMeDead: (i, map) => [OSDS.down + i, { _tag: 'MOSDMarkMeDead', ...about(map, OSDS.down + i) }],
  MOSDFailure: failure(OSD_FAILURE.FAILED),
  'MOSDFailure:refused': failure(OSD_FAILURE.FAILED | OSD_FAILURE.IMMEDIATE),
  MOSDBeacon: (i, map) => [
    i,
    {
      _tag: 'MOSDBeacon',
      ...header(map),
      pgs: [{ pool: 1n, seed: i }],
      minLastEpochClean: 1,
      reportIntervalSeconds: 300,
      lastPurgedSnapsScrub: { sec: 1, nsec: 0 },
    },
  ],
  MOSDFull: (i, map) => [i, { _tag: 'MOSDFull', ...header(map), state: OSD_STATE.FULL }],
  MOSDPGTemp: (i, map) => [
    upOf(map, i)[0],
    {
      _tag: 'MOSDPGTemp',
      ...header(map),
      forced: false,
      pgTemp: [[{ pool: 1n, seed: i }, upOf(map, i).slice(0, 2)]],
    },
  ],
  MOSDPGCreated: (i, map) => [i, { _tag: 'MOSDPGCreated', ...header(map), pg: { pool: 1n, seed: i } }],
  MOSDPGReadyToMerge: (i, map) => {
    const at = { epoch: 1, version: 1n }
    const versions = { sourceVersion: at, targetVersion: at, lastEpochStarted: 1, lastEpochClean: 1 }
    return [
      i,
      {
        _tag: 'MOSDPGReadyToMerge',
        ...header(map),
        ...versions,
        pg: { pool: BigInt(POOLS.merging + i), seed: 7 },
        ready: true,
      },
    ]
  },
  MRemoveSnaps: (i, map) => [
    undefined,
    { _tag: 'MRemoveSnaps', ...header(map), snaps: new Map([[POOLS.removed, [BigInt(2 * i + 2)]]]) },
  ],
  MPoolOp: poolOp(POOL_OP.CREATE_UNMANAGED_SNAP),
  'MPoolOp:remove': poolOp(POOL_OP.DELETE_UNMANAGED_SNAP),
}
