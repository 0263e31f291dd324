/**
 * Judges what a step changes in the osdmap besides placement. Only the fields, flags and options that are listed here as modelled or
 * harmless may change under an all-clear, so a field that is added to the map is a doubt until it is listed.
 */
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { OSDMAP_FLAG, osdMapFlagNames, POOL_FLAG, poolFlagNames } from '#ceph/map/osd-map/constant.ts'
import { minCompatClient } from '#ceph/map/osd-map/min-compat-client.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { POOL_OPTIONS } from '#ceph/map/osd-map/pool-option.ts'
import type { Snapshot } from '../dumps.ts'
import { doubt, type Finding, harm, REMEDY } from './finding.ts'

const KNOWN_MAP_FIELDS: readonly (keyof OsdMap)[] = [
  // Modelled by placement and capacity.
  'osds',
  'crush',
  'pgTemp',
  'pgUpmap',
  'pgUpmapItems',
  'pgUpmapPrimaries',
  'hasPrimaryAffinity',
  'nearfullRatio',
  'backfillfullRatio',
  'fullRatio',
  'crushNodeFlags',
  'deviceClassFlags',
  'stretchMode',
  // Checked below.
  'pools',
  'poolNames',
  'flags',
  'primaryTemp',
  'erasureCodeProfiles',
  'blocklist',
  'rangeBlocklist',
  'newRemovedSnaps',
  // Without an effect on requests.
  'epoch',
  'modified',
  'poolMax',
  'crushVersion',
  'lastUpChange',
  'lastInChange',
  'newPurgedSnaps',
  'removedSnapsQueue',
  'requireMinCompatClient',
]

const KNOWN_POOL_FIELDS: readonly (keyof Pool)[] = [
  // Modelled by placement and by the monitor's tick.
  'size',
  'minSize',
  'crushRule',
  'pgNum',
  'pgpNum',
  'pgNumTarget',
  'pgpNumTarget',
  'pgNumPending',
  'quotaMaxBytes',
  'quotaMaxObjects',
  'peeringCrushBucketCount',
  'peeringCrushBucketTarget',
  'peeringCrushBucketBarrier',
  'peeringCrushMandatoryMember',
  // Checked below.
  'flags',
  'options',
  'snaps',
  'applicationMetadata',
  // Without an effect on the outcome of requests.
  'pgAutoscaleMode',
  'lastChange',
  'lastForceOpResend',
  'lastForceOpResendPrenautilus',
  'lastForceOpResendPreluminous',
  'snapSeq',
  'snapEpoch',
  'fastRead',
]

const PAUSED = OSDMAP_FLAG.PAUSERD | OSDMAP_FLAG.PAUSEWR
const KNOWN_MAP_FLAGS =
  /^(?:pause(?:rd|wr)|no(?:up|down|out|in|backfill|rebalance|recover|scrub|deep-scrub|snaptrim|autoscale)|pglog_hardlimit)$/
const KNOWN_POOL_FLAGS =
  /^(?:hashpspool|(?:near|backfill)?full|full_quota|eio|ec_overwrites|no(?:delete|pgchange|sizechange|scrub|deep-scrub)|write_fadvise_dontneed|pool_snaps|creating|bulk)$/
const HARMLESS_POOL_OPTIONS =
  /^(?:(?:deep_)?scrub_|recovery_|compression_(?:mode|algorithm|required_ratio)|csum_type|pg_num_m|target_size_|pg_autoscale_bias|read_ratio)/

const serialize = (value: unknown): string =>
  JSON.stringify([value], (_, part: unknown) =>
    typeof part === 'bigint'
      ? String(part)
      : part instanceof Map || part instanceof Set
        ? Array.from<unknown, string>(part, serialize).sort()
        : part,
  )

const differs = (a: unknown, b: unknown): boolean => a !== b && serialize(a) !== serialize(b)

/** The names of the fields that differ and are not `known`, spelled as Ceph does. */
const otherChanges = (before: object, after: object, known: readonly string[]): readonly string[] =>
  Object.entries(after)
    .filter(([field, value]) => !known.includes(field) && differs(value, Reflect.get(before, field)))
    .map(([field]) => field.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`))

/** Whether `map` has an entry that `other` lacks, or has with another value. */
const hasOwnEntry = <K, V>(map: ReadonlyMap<K, V>, other: ReadonlyMap<K, V> | undefined): boolean =>
  map !== other && (other === undefined || [...map].some(([key, value]) => differs(value, other.get(key))))

const onlyIf = (applies: boolean, finding: Finding): readonly Finding[] => (applies ? [finding] : [])

const unmodelled = (names: readonly string[], owner: string): readonly Finding[] =>
  onlyIf(
    names.length > 0,
    doubt(`the effect of changing ${names.join(', ')} of ${owner} is not modelled`, REMEDY.trial),
  )

const poolFindings = (name: string, old: Pool, pool: Pool): readonly Finding[] => {
  const options = [...new Set([...old.options.keys(), ...pool.options.keys()])]
    .filter((key) => differs(old.options.get(key), pool.options.get(key)))
    .map((key) => POOL_OPTIONS[key]?.[0] ?? `option ${key}`)
  return [
    ...onlyIf(hasOwnEntry(old.snaps, pool.snaps), harm(`a snapshot of pool ${name} is deleted`)),
    ...onlyIf(
      [...old.applicationMetadata].some(([application, tags]) =>
        hasOwnEntry(tags, pool.applicationMetadata.get(application)),
      ),
      doubt(
        `pool ${name} loses an application tag, by which capabilities may grant access`,
        'look for `tag` in `ceph auth ls`',
      ),
    ),
    ...unmodelled(
      [
        ...otherChanges(old, pool, KNOWN_POOL_FIELDS),
        ...poolFlagNames(old.flags ^ pool.flags).filter((flag) => !KNOWN_POOL_FLAGS.test(flag)),
        ...options.filter((option) => !HARMLESS_POOL_OPTIONS.test(option)),
      ],
      `pool ${name}`,
    ),
  ]
}

const isKnownEmpty = ({ map, statistics }: Snapshot, id: bigint): boolean =>
  Array.from({ length: map.pools.get(id)?.pgNum ?? 0 }, (_, seed) =>
    statistics?.pgs.get(id)?.get(seed),
  ).every((stat) => stat?.isKnown === true && stat.objects === 0)

/** The findings for what a command itself changes. */
export const mapChangeFindings = (snapshot: Snapshot, before: OsdMap, after: OsdMap): readonly Finding[] => {
  const hasTiers = [...after.pools.values()].some(({ tiers }) => tiers.size > 0)
  const flags = osdMapFlagNames(before.flags ^ after.flags).filter((flag) =>
    flag === 'notieragent' ? hasTiers : !KNOWN_MAP_FLAGS.test(flag),
  )
  return [
    ...[...before.pools].flatMap(([id, old]) => {
      const [name = '', pool] = [before.poolNames.get(id), after.pools.get(id)]
      if (pool === undefined) return onlyIf(!isKnownEmpty(snapshot, id), harm(`pool ${name} is deleted`))
      const [oldProfile, profile] = [before, after].map((map) =>
        map.erasureCodeProfiles.get(pool.erasureCodeProfile),
      )
      return [
        ...(pool === old ? [] : poolFindings(name, old, pool)),
        ...unmodelled(differs(oldProfile, profile) ? ['the erasure code profile'] : [], `pool ${name}`),
        ...onlyIf(
          after.poolNames.get(id) !== name && snapshot.map.pools.has(id),
          doubt(
            `clients and capabilities that name pool ${name} no longer find it`,
            "look for the name in `ceph auth ls` and in the clients' settings",
          ),
        ),
      ]
    }),
    ...onlyIf(
      hasOwnEntry(after.blocklist, before.blocklist) ||
        hasOwnEntry(after.rangeBlocklist, before.rangeBlocklist),
      doubt(
        'clients and daemons at a blocklisted address lose all access',
        'look for the address in `ceph tell mon.NAME sessions` of each monitor',
      ),
    ),
    ...onlyIf(
      after !== before && after.newRemovedSnaps.size > 0,
      doubt('snapshots are removed', 'check that no client reads them'),
    ),
    ...unmodelled(
      [
        ...otherChanges(before, after, KNOWN_MAP_FIELDS),
        ...flags,
        ...(hasOwnEntry(after.primaryTemp, before.primaryTemp) ? ['primary_temp'] : []),
      ],
      'the osdmap',
    ),
  ]
}

/** The findings for flags that block requests, whether a command or the monitor's tick has set them. */
export const blockingFlagFindings = (before: OsdMap, after: OsdMap): readonly Finding[] => [
  ...[...after.pools].flatMap(([id, { flags }]) => {
    const [name = '', gained] = [after.poolNames.get(id), flags & ~(before.pools.get(id)?.flags ?? flags)]
    return [
      ...onlyIf((gained & POOL_FLAG.FULL) !== 0n, harm(`pool ${name} is full`)),
      ...onlyIf((gained & POOL_FLAG.EIO) !== 0n, harm(`pool ${name} fails all requests`)),
    ]
  }),
  ...onlyIf((after.flags & ~before.flags & OSDMAP_FLAG.FULL) !== 0, harm('the cluster is marked full')),
  ...onlyIf((after.flags & ~before.flags & PAUSED) !== 0, harm('all clients are paused')),
]

/** A doubt for each new quota of a pool whose usage is unknown. */
export const quotaFindings = (
  { map: first, statistics }: Snapshot,
  before: OsdMap,
  after: OsdMap,
): readonly Finding[] =>
  [...after.pools].flatMap(([id, pool]) => {
    const isSet = (['quotaMaxBytes', 'quotaMaxObjects'] as const).some(
      (quota) => pool[quota] > 0n && pool[quota] !== before.pools.get(id)?.[quota],
    )
    const isUnknown =
      isSet &&
      [...(statistics?.pgs.get(id)?.values() ?? [])].filter(({ isKnown }) => isKnown).length <
        (first.pools.get(id)?.pgNum ?? 0)
    return onlyIf(
      isUnknown,
      doubt(`pool ${after.poolNames.get(id) ?? ''} may be above its new quota`, REMEDY.statistics),
    )
  })

/**
 * The finding for features that clients newly need. `oldestClient` is the release that the user vouches for. require_min_compat_client
 * counts as evidence only up to Luminous: it keeps no client out, and clients of many later releases have only the features of Luminous.
 */
export const featureFindings = (
  first: OsdMap,
  after: OsdMap,
  oldestClient: number | undefined,
): readonly Finding[] => {
  const needed = minCompatClient(after)
  if (
    needed <= (oldestClient ?? Math.min(first.requireMinCompatClient, RELEASE.luminous)) ||
    needed <= minCompatClient(first)
  )
    return []
  const reason = `clients without the features of ${releaseName(needed)} are locked out`
  return [
    oldestClient === undefined
      ? doubt(reason, 'pass the oldest release that `ceph features` shows for clients as --clients RELEASE')
      : harm(reason),
  ]
}
