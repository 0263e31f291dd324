/** Values for the arguments of commands: mostly valid ones, from a few shared names. */
import type { Parameter } from '#service/command/command-signature.ts'
import { type Model, uuidOf, type Value } from './step.ts'

export interface Dice {
  readonly pick: <A>(values: readonly A[]) => A
  readonly chance: (percent: number) => boolean
}

interface Draw extends Dice {
  readonly model: Model
  /** The arguments before this one. */
  readonly args: Readonly<Record<string, Value>>
}

type Source<A = Value> = (draw: Draw) => A

const words =
  (text: string): Source<string> =>
  (d) =>
    d.pick(text.split(' '))
const among =
  <A>(...values: readonly A[]): Source<A> =>
  (d) =>
    d.pick(values)
const either =
  <A>(...sources: readonly Source<A>[]): Source<A> =>
  (d) =>
    d.pick(sources)(d)
/** Mostly something that exists. */
const existing =
  <A>(list: (model: Model) => readonly A[], other: Source<A>): Source<A> =>
  (d) => {
    const values = list(d.model)
    return values.length > 0 && d.chance(92) ? d.pick(values) : other(d)
  }

export const NEW_POOLS: readonly string[] = 'p0 p1 p2 p3 p4 p5 p6 p7 .p'.split(' ')
export const newPool = among(...NEW_POOLS)
const pool = existing((m) => m.osdmap.pools.map((p) => p.pool_name), newPool)
const unusedPool = existing(
  (m) =>
    m.osdmap.pools.filter((p) => Object.keys(p.application_metadata).length === 0).map((p) => p.pool_name),
  pool,
)
const basePool = existing(
  ({ osdmap: { pools } }) =>
    pools.filter((p) => pools.some((tier) => tier.tier_of === p.pool)).map((p) => p.pool_name),
  pool,
)
const tierPool = existing((m) => m.osdmap.pools.filter((p) => p.tier_of >= 0).map((p) => p.pool_name), pool)
const anyOsd = among(0, 1, 2, 3, 4, 5, 6, 7)
const osd = existing((m) => m.osdmap.osds.map((o) => o.osd), anyOsd)
const osdName: Source<string> = (d) => `osd.${osd(d)}`
const newBucket = words('h0 h1 h2 h3 h4 h5 h6 k0 k1')
const bucket = existing(
  (m) => m.crush.buckets.map((b) => b.name).filter((name) => !name.includes('~')),
  newBucket,
)
const item = either(bucket, osdName)
const newRule = words('r0 r1 r2 r3')
const rule = existing((m) => m.crush.rules.map((r) => r.rule_name), newRule)
const newProfile = words('e0 e1 e2')
const profile = existing((m) => Object.keys(m.osdmap.erasure_code_profiles), newProfile)
const newFs = words('f0 f1 f2')
const fs = existing((m) => m.fsmap.filesystems.map((f) => f.mdsmap.fs_name), newFs)
const fsId =
  (name: string): Source =>
  (d) =>
    d.model.fsmap.filesystems.find((f) => f.mdsmap.fs_name === d.args[name])?.id ?? 1
const gid = existing(
  (m) =>
    [...m.fsmap.standbys, ...m.fsmap.filesystems.flatMap((f) => Object.values(f.mdsmap.info))].map(
      (i) => i.gid,
    ),
  among(7),
)
const mds = words('m0 m1 m2')
const role: Source<string> = (d) => `${fs(d)}:${d.pick([0, 0, 1])}`
const deviceClass = words('ssd hdd nvme')
const bucketType = words('host host osd rack datacenter root')
const flag = words('true false true false 1 0 yes x')
const ratio = words('0 0.2 0.5 0.85 1 1.5 -1')
const count = words('0 1 2 3 4 5 8 16 100 -1 1K x')

const location: Source = (d) => [
  ...(d.chance(70) ? [`host=h${anyOsd(d)}`] : []),
  ...(d.chance(25) ? [words('rack=k0 rack=k1 datacenter=d0 datacenter=d1')(d)] : []),
  words('root=default root=default root=default root=other')(d),
]

const erasureProfile: Source = (d) => [
  ...d
    .pick([
      ...[
        'k=2 m=1',
        'k=2 m=2',
        'k=3 m=2',
        'k=1 m=1',
        'k=4 m=2 plugin=jerasure',
        'plugin=isa k=2 m=1',
        'plugin=isa k=33 m=5',
      ],
      ...[
        'plugin=isa k=2 m=2 technique=cauchy',
        'plugin=clay k=2 m=2',
        'plugin=shec k=2 m=2 c=1',
        'plugin=lrc k=2 m=2 l=2',
      ],
      ...[
        'reed_sol_van',
        'reed_sol_r6_op',
        'cauchy_good',
        'cauchy_orig',
        'liberation',
        'blaum_roth',
        'liber8tion',
      ].map((name) => `plugin=jerasure k=2 m=2 technique=${name}`),
    ])
    .split(' '),
  ...(d.chance(50)
    ? [
        words(
          'crush-failure-domain=osd crush-device-class=ssd crush-root=other stripe_unit=6K stripe_unit=16K crush-osds-per-failure-domain=2 crush-num-failure-domains=2',
        )(d),
      ]
    : []),
]

/** The values of `osd pool set` and `fs set`, by variable. */
const VARIABLES: readonly (readonly [RegExp, Source])[] = [
  [/^(min_)?size$|max_mds/, words('0 1 2 2 3 3 4 11')],
  [/crush_rule/, rule],
  [/dedup_tier/, pool],
  [/hit_set_type/, words('bloom explicit_hash explicit_object none x')],
  [/compression_mode/, words('none passive aggressive force unset x')],
  [/compression_algorithm/, words('snappy zlib zstd lz4 none unset x')],
  [/csum_type/, words('crc32c xxhash32 none unset x')],
  [/algorithm/, words('sha1 sha256 fastcdc fixed unset x')],
  [/autoscale_mode/, words('on off warn x')],
  [/min_compat_client/, words('jewel luminous mimic octopus pacific x')],
  [/bal_rank_mask/, words('0x3 -1 all 0 0x0 x')],
  [/^(max_file|max_xattr|session)_/, words('10 30 300 65536 1048576 1M -1 x')],
  [/(?<!read)_ratio|fpp|bias/, ratio],
  [/^(no|allow_|refuse_|use_|write_)|hashps|fast_read|eio|bulk|down|joinable|inline|automate/, flag],
]

const OPTIONS =
  'osd_max_backfills osd_recovery_max_active_hdd osd_mclock_scheduler_client_res osd_mclock_max_capacity_iops_hdd osd_memory_target osd_recovery_sleep rbd_cache debug_osd osd_op_queue mds_cache_memory_limit mgr/x/y nothing'

/** By `prefix:argument`; the first match counts. */
const SOURCES: readonly (readonly [RegExp, Source])[] = [
  [
    /^(osd pool|fs) set:val$/,
    (d) => (VARIABLES.find(([name]) => name.test(String(d.args['var'])))?.[1] ?? count)(d),
  ],
  [/pool create:pool$|:destpool/, newPool],
  // Positional sets can corrupt the heap of Ceph's monitor.
  [/weight-set create:mode/, words('flat')],
  [/:pool2/, (d) => d.args['pool'] ?? ''],
  [/^fs new:(metadata|data)$|add_data_pool:pool/, unusedPool],
  [/tier (rm|remove|set-).*:pool$/, basePool],
  [/tier (rm|remove):tierpool|:overlaypool|cache-mode:pool/, tierPool],
  [/:(src|tier)?pool$/, pool],
  [
    /:pgid/,
    (d) =>
      `${existing((m) => m.osdmap.pools.map((p) => p.pool), among(99))(d)}.${d.pick([0, 0, 0, 1, 1, 3, 40])}`,
  ],
  [/(pg-temp|pg-upmap):id/, (d) => Array.from({ length: d.pick([1, 2, 3, 3, 3, 4]) }, () => osd(d))],
  [/upmap-items:id/, (d) => Array.from({ length: d.pick([2, 2, 2, 3, 4]) }, () => osd(d))],
  [/^mon .*:(name|ids?|tiebreaker_mon)$/, words('a b c')],
  [/^mds .*:(who|ids?)$/, mds],
  [/^osd (new|create):id/, anyOsd],
  [/^osd .*:id$/, osd],
  [/^osd .*:ids$/, (d) => (d.chance(3) ? 'all' : osdName(d))],
  [/:uuid/, (d) => uuidOf(anyOsd(d))],
  [/:weights/, (d) => JSON.stringify({ [osd(d)]: d.pick(['0', '32768', '65536']) })],
  [/^osd crush .*:weight/, among(0, 0.5, 1, 1, 1.05, 2.5)],
  [/-group:flags/, words('noout nodown noin noup noout,noin x')],
  [/-group:who/, either(item, deviceClass)],
  [/:class$|class rename:/, deviceClass],
  [/rule create.*:name|rule rename:dst/, newRule],
  [/crush rule .*name$|[:_]rule$/, rule],
  [/profile set:name/, newProfile],
  [/profile set:profile/, erasureProfile],
  [/code-profile .*:name|create-erasure:profile|:erasure_code_profile/, profile],
  [/add-bucket:name|rename-bucket:dst/, newBucket],
  [/:root$/, either(words('default'), bucket)],
  [/:(bucket|source|dest|ancestor|srcname)$|(ls-tree|subtree):name/, bucket],
  [/^osd crush .*:(name|node|item)$/, item],
  [/^osd crush .*:args/, location],
  [/^osd crush .*:type|_barrier/, bucketType],
  [/:dividing_bucket/, words('datacenter datacenter datacenter host x')],
  [/^osd .*:version/, words('hammer jewel luminous luminous mimic reef reef squid x')],
  [/:newmax/, among(4, 8, 10)],
  [/:(pg_num|pgp_num|pg_num_max)$/, among(0, 1, 2, 4, 4, 8, 12, 64)],
  [/:range/, words('range')],
  [
    /list:addr/,
    (d) =>
      words(
        d.args['range'] === undefined
          ? '192.0.2.1:0/1 192.0.2.2 192.0.2.1:6800/5'
          : '192.0.2.0/24 192.0.2.0/40',
      )(d),
  ],
  [/:expire/, among(5000.5)],
  [/:app$/, words('rbd rgw cephfs')],
  [/set-quota:val/, count],
  [/^fs new:fs_name|:new_fs_name/, newFs],
  [/^fs new:set/, among(['set', 'max_mds', '2'], ['set', 'joinable', 'false'], ['max_mds'])],
  [/:(fs\d?_name|filesystem)$/, fs],
  [/:fs1_id/, fsId('fs1_name')],
  [/:fs2_id/, fsId('fs2_name')],
  [/:role$/, role],
  [/:role_or_gid/, either(role, mds)],
  [/:gid/, gid],
  [/:feature$/, among(1, 7, 20, 21)],
  [/client_features:val/, words('reply_encoding metric_collect 9 17 20 client_mds_auth_caps x')],
  [/^(fs|mds|mgr) .*:val$/, flag],
  [/:remote_cluster_spec/, words('client.a@one client.b@two x')],
  [/:entity/, words('client.u0 client.u1 client.u2 client.u3 mgr.u x')],
  [
    /authorize:caps/,
    (d) =>
      d.chance(20)
        ? ['/', words('rws rwsp rwf rwfps rp rs rwQ rwq rwpp rw* all')(d)]
        : d
            .pick(['/ rw', '/ r', '/a rw', '/a rwps', '/ r /b rw', '/ rw root_squash', '/ w', '/ *'])
            .split(' '),
  ],
  [
    /:caps/,
    among(
      ['mon', 'allow r'],
      ['mon', 'allow r'],
      ['mon', 'profile rbd', 'osd', 'profile rbd pool=p0'],
      ['mds', 'allow rw path=/a', 'mgr', 'allow *'],
      ['mds', 'allow r fsname=f0 root_squash uid=1'],
      ['mon', 'x'],
      ['osd', 'x'],
      ['mon'],
    ),
  ],
  [/:key_type/, words('aes aes256k x')],
  [/^config .*:who/, words('osd osd osd.0 osd/class:ssd osd/host:h0 client client.u0 mds x')],
  [/^config .*:(name|key)/, words(OPTIONS)],
  [/^config set:value/, words('1 5 0.5 true 4G wpq 1/5 -1')],
  [/^config-key .*:key/, words('a b a/b rbd/mirror/a cephfs/mirror/peer/a daemon-private/client.as-osd/a')],
  [/:code/, words('OSD_DOWN OSDMAP_FLAGS OSD_FLAGS MDS_ALL_DOWN')],
  [/:ttl/, words('1d 5h x')],
  [/:module/, words('iostat balancer nfs x')],
  [/:property/, words('osd_objectstore x')],
]

/** Variables with many rules. */
const FREQUENT = /^(size|min_size|pgp?_num.*|crush_rule|allow_ec.*|max_mds|down|refuse_client_session)$/

const sourceOfType = (parameter: Parameter): Source => {
  const choices = parameter.get('strings')?.split('|')
  if (choices !== undefined) return among(...choices.flatMap((c) => (FREQUENT.test(c) ? [c, c, c, c] : [c])))
  const byType: Readonly<Record<string, Source>> = {
    CephBool: (d) => d.chance(92),
    CephInt: among(0, 1, 2, 2, 3, 4),
    CephFloat: among(0, 0.25, 0.8, 0.9, 1),
  }
  return byType[parameter.get('type') ?? ''] ?? words('a b')
}

export const valueOf = (prefix: string, parameter: Parameter, draw: Draw): Value => {
  const key = `${prefix}:${parameter.get('name') ?? ''}`
  const value = (SOURCES.find(([pattern]) => pattern.test(key))?.[1] ?? sourceOfType(parameter))(draw)
  return parameter.get('n') === 'N' && (typeof value === 'string' || typeof value === 'number')
    ? [value]
    : value
}
