/**
 * Pools that reach their quota are marked full until their usage drops below the quota.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::update_pools_status.
 */
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { printBytes } from '#base/si-units.ts'
import { POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import type { LogLevel, Context } from '#service/contract.ts'
import { nextPool, withPool } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'

interface QuotaLogEntry {
  readonly level: LogLevel
  readonly text: string
}

const QUOTA_FLAGS = POOL_FLAG.FULL_QUOTA | POOL_FLAG.FULL

/** `pending` with the full flags of pools updated from the manager's digest, and the messages to log. */
export const updatePoolQuotas = (
  context: Context,
  pending: OsdmapPending,
): { readonly pending: OsdmapPending; readonly texts: readonly QuotaLogEntry[] } => {
  const { map } = context.services.osdmap
  const texts: QuotaLogEntry[] = []
  let next = pending
  for (const [id, pool] of sortedEntries(map.pools, byBigint)) {
    const sums = context.services.mgrstat.digest.poolSums.get(Number(id))?.stats
    if (sums === undefined) continue
    const name = map.poolNames.get(id) ?? ''
    const { numBytes, numObjects } = sums
    const overBytes = pool.quotaMaxBytes > 0n && numBytes >= pool.quotaMaxBytes
    const overObjects = pool.quotaMaxObjects > 0n && numObjects >= pool.quotaMaxObjects
    const isMarkedFull = (pool.flags & POOL_FLAG.FULL_QUOTA) !== 0n
    if (isMarkedFull === (overBytes || overObjects)) continue
    if (isMarkedFull)
      texts.push({ level: 'info', text: `pool '${name}' no longer out of quota; removing NO_QUOTA flag` })
    if (overBytes)
      texts.push({
        level: 'warn',
        text: `pool '${name}' is full (reached quota's max_bytes: ${printBytes(pool.quotaMaxBytes)})`,
      })
    if (overObjects)
      texts.push({
        level: 'warn',
        text: `pool '${name}' is full (reached quota's max_objects: ${pool.quotaMaxObjects})`,
      })
    const pendingPool = nextPool(context, next, id)
    next = withPool(next, id, isMarkedFull ? withoutQuotaFlags(pendingPool) : withQuotaFlags(pendingPool))
  }
  return { pending: next, texts }
}

const withQuotaFlags = (pool: Pool): Pool => ({
  ...pool,
  flags: (pool.flags | QUOTA_FLAGS) & ~(POOL_FLAG.BACKFILLFULL | POOL_FLAG.NEARFULL),
})
const withoutQuotaFlags = (pool: Pool): Pool => ({ ...pool, flags: pool.flags & ~QUOTA_FLAGS })
