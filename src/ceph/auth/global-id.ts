/**
 * Global ids: the id that a client keeps across reconnects. Monitors assign ids independently: they share the
 * committed maximum, and each assigns only ids that equal its rank modulo the number of monitors.
 *
 * Differs (safe): After a change of the monmap, a monitor continues from the committed `max_global_id`. Ceph's continues from its own last
 * id, and so assigns ids that a monitor which had its present rank has assigned before.
 * Source: ceph src/mon/AuthMonitor.cc _assign_global_id, _should_increase_max_global_id.
 */

/** The first committed maximum; no id below it is ever assigned. Source: ceph src/mon/AuthMonitor.h. */
export const MIN_GLOBAL_ID = 0x1000n

const IDS_PER_MS = 16n

/**
 * Where the ids of a cluster continue that has lost its maximum. An OSD takes a request with a known id and number for a repetition, and
 * acknowledges it without writing. So this grows with the time since 1970, and faster than logins and restores use up ids.
 */
export const firstGlobalIdOfRebuild = (nowMs: number): bigint => IDS_PER_MS * BigInt(Math.floor(nowMs))

export interface GlobalIds {
  /** The id that this monitor assigned last; 0 before it has seen a committed maximum. */
  readonly lastAllocated: bigint
  /** The committed maximum: all assigned ids are below it. */
  readonly max: bigint
  /** The epoch of the monmap whose ranks keep the ids above `lastAllocated` apart; absent until the first `withMonmap`. */
  readonly monmapEpoch?: number
}

export const NO_GLOBAL_IDS: GlobalIds = { lastAllocated: 0n, max: 0n }

/** Returns the state after a new maximum was committed. The first maximum of a cluster is the point at which its ids begin. */
export const withCommittedMax = (ids: GlobalIds, max: bigint): GlobalIds => ({
  ...ids,
  lastAllocated: ids.lastAllocated === 0n ? max : ids.lastAllocated,
  max,
})

/**
 * Returns the state of a monitor that has all that its quorum has committed. After a start or a change of the monmap it continues from the
 * maximum, above all ids that any monitor has assigned. The stored maximum at the start would not do: a power failure may have undone it.
 */
export const withMonmap = (ids: GlobalIds, monmapEpoch: number): GlobalIds =>
  ids.monmapEpoch === monmapEpoch ? ids : { lastAllocated: ids.max, max: ids.max, monmapEpoch }

/**
 * Returns the next id, and the state after assigning it; undefined when no id is left below the maximum or this monitor is not
 * in the monmap.
 *
 * Result: last + 1, rounded up to a multiple of the number of monitors, plus the rank.
 */
export const assignGlobalId = (
  ids: GlobalIds,
  monCount: number,
  rank: number,
): { readonly id: bigint; readonly ids: GlobalIds } | undefined => {
  if (monCount < 1 || rank < 0 || ids.lastAllocated === 0n) return undefined
  const count = BigInt(monCount)
  const id = ((ids.lastAllocated + count) / count) * count + BigInt(rank)
  return id < ids.max ? { id, ids: { ...ids, lastAllocated: id } } : undefined
}

/** Returns whether fewer than half of `prealloc` ids remain. */
export const shouldIncreaseMax = (ids: GlobalIds, prealloc: bigint): boolean =>
  ids.max < prealloc || ids.lastAllocated + 1n >= ids.max - prealloc / 2n
