/**
 * Checks whether a file system may use a pool, and tags its pools.
 *
 * Source: ceph src/mon/FSCommands.cc FileSystemCommandHandler::_check_pool, FsNewHandler; the advice about the bulk flag follows 16.2.15.
 */
import { expectDefined } from '#base/assert.ts'
import { withEntry } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { cacheModeName, POOL_FLAG, POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { poolOptionKey, type PoolOptionValue } from '#ceph/map/osd-map/pool-option.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { ServicePendings, Context } from '../contract.ts'
import { nextPool, withPool } from '../osdmap/pending.ts'
import { type Outcome, refuse } from './outcome.ts'

type PoolUse = 'metadata' | 'default data' | 'more data'

const APPLICATION = 'cephfs'
const AUTOSCALE_ON = 2

/** Refuses a pool that another application or file system already uses. Ceph has had these checks since release 18. */
const poolInUseRefusal = (pool: Pool, name: string, mayShare: boolean): Outcome | undefined => {
  if (mayShare || pool.applicationMetadata.size === 0) return undefined
  const tags = pool.applicationMetadata.get(APPLICATION)
  if (tags === undefined)
    return refuse(ERRNO.EINVAL, `RADOS pool '${name}' has another non-CephFS application enabled.`)
  const key = ['data', 'metadata'].find((tagKey) => tags.has(tagKey))
  return key === undefined
    ? undefined
    : refuse(
        ERRNO.EINVAL,
        `RADOS pool '${name}' is already used by filesystem '${tags.get(key) ?? ''}' as a '${key}' pool` +
          ` for application '${APPLICATION}'`,
      )
}

interface PoolOverrides {
  readonly force?: boolean
  /** Whether to accept a pool that another file system already uses. */
  readonly overlay?: boolean
}

/** Returns a refusal if the pool is unsuitable for `use`; otherwise advice to print before the reply (may be empty). */
export const checkPool = (
  { services, release }: Context,
  id: bigint,
  use: PoolUse,
  { force = false, overlay = false }: PoolOverrides = {},
): { readonly refusal: Outcome } | { readonly advice: string } => {
  const { map } = services.osdmap
  const pool = map.pools.get(id)
  if (pool === undefined) return { refusal: refuse(ERRNO.ENOENT, `pool id '${id}' does not exist`) }
  const name = map.poolNames.get(id) ?? ''
  if (pool.snaps.size > 0)
    return {
      refusal: refuse(ERRNO.ENOTSUP, `pool(${id}) already has mon-managed snaps; can't attach pool to fs`),
    }
  const inUseRefusal =
    release >= SINCE.exclusiveFsPools ? poolInUseRefusal(pool, name, force || overlay) : undefined
  if (inUseRefusal !== undefined) return { refusal: inUseRefusal }
  const poolLabel = `pool '${name}' (id '${id}')`
  const problem =
    (pool.type === POOL_TYPE.erasure ? erasureProblem(map, pool, poolLabel, use, force) : undefined) ??
    (pool.tierOf >= 0n ? ` ${poolLabel} is already in use as a cache tier.` : undefined) ??
    (!force && pool.applicationMetadata.size > 0 && !pool.applicationMetadata.has(APPLICATION)
      ? ` ${poolLabel} has a non-CephFS application enabled.`
      : undefined)
  if (problem !== undefined) return { refusal: refuse(ERRNO.EINVAL, problem) }
  const needsBulkAdvice =
    use !== 'metadata' && pool.pgAutoscaleMode === AUTOSCALE_ON && (pool.flags & POOL_FLAG.BULK) === 0n
  return {
    advice: needsBulkAdvice
      ? `  Pool '${name}' (id '${id}') has pg autoscale mode 'on' but is not marked as bulk.\n` +
        '  Consider setting the flag by running\n' +
        `    # ceph osd pool set ${name} bulk true\n`
      : '',
  }
}

const erasureProblem = (
  map: OsdMap,
  pool: Pool,
  poolLabel: string,
  use: PoolUse,
  force: boolean,
): string | undefined => {
  if (use === 'metadata')
    return `${poolLabel} is an erasure-coded pool.  Use of erasure-coded pools for CephFS metadata is not permitted`
  if (use === 'default data' && !force)
    return (
      `${poolLabel} is an erasure-coded pool. Use of an EC pool for the default data pool is discouraged;` +
      ' see the online CephFS documentation for more information. Use --force to override.'
    )
  if ((pool.flags & POOL_FLAG.EC_OVERWRITES) !== 0n) return undefined
  const tier = map.pools.get(pool.writeTier)
  if (pool.tiers.size === 0 || pool.readTier < 0n || tier === undefined)
    return `${poolLabel} is an erasure-coded pool, with no overwrite support`
  // The cache tier must accept the writes that the pool itself cannot.
  return ['forward', 'readonly'].includes(cacheModeName(tier.cacheMode))
    ? `EC ${poolLabel.replace(/ \(.*/, '')} has a write tier (${map.poolNames.get(pool.writeTier) ?? ''}) that is` +
        " configured to forward writes.  Use a cache mode such as 'writeback' for CephFS"
    : undefined
}

/** Sets the pool's `cephfs` application tag `key` to `fsName`; client caps refer to this tag. */
export const withPoolTagged = (
  context: Context,
  pendings: ServicePendings,
  id: bigint,
  key: 'data' | 'metadata',
  fsName: string,
): ServicePendings => {
  const pool = nextPool(context, pendings.osdmap, id)
  const tags = withEntry<string, string>(pool.applicationMetadata.get(APPLICATION) ?? new Map(), key, fsName)
  const applicationMetadata = withEntry(pool.applicationMetadata, APPLICATION, tags)
  const lastChange = pendings.osdmap.inc.epoch
  return {
    ...pendings,
    osdmap: withPool(pendings.osdmap, id, { ...pool, applicationMetadata, lastChange }),
  }
}

const METADATA_OPTIONS: readonly (readonly [string, PoolOptionValue])[] = [
  ['recovery_priority', { type: 'int', value: 5n }],
  ['pg_num_min', { type: 'int', value: 16n }],
  ['pg_autoscale_bias', { type: 'double', value: 4 }],
]

/**
 * Sets the options of a metadata pool. Metadata is small and needed early, so the pool recovers first and has more PGs than its size
 * requires.
 */
export const withMetadataOptions = (
  context: Context,
  pendings: ServicePendings,
  id: bigint,
): ServicePendings => {
  const pool = nextPool(context, pendings.osdmap, id)
  const metadataOptions = METADATA_OPTIONS.map(
    ([name, value]) => [expectDefined(poolOptionKey(name), `pool option ${name}`), value] as const,
  )
  const options = new Map([...pool.options, ...metadataOptions])
  return { ...pendings, osdmap: withPool(pendings.osdmap, id, { ...pool, options }) }
}
