/**
 * Rescales pool recovery priorities that were set when any number was allowed. OSDs expect -10 to 10.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::convert_pool_priorities.
 */
import { expectDefined } from '#base/assert.ts'
import { withEntry, withoutEntry } from '#base/ordered.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { poolOptionKey } from '#ceph/map/osd-map/pool-option.ts'
import type { Context, ServicePendings, UpdateResult } from '#service/contract.ts'
import { nextPool, withPool } from '../pending.ts'

export const PRIORITY_MAX = 10
const PRIORITY_KEY = expectDefined(poolOptionKey('recovery_priority'), 'the option recovery_priority')

const priorityOf = ({ options }: Pool): number => Number(options.get(PRIORITY_KEY)?.value ?? 0)

/** Scales all priorities into the range if one of them is outside; undefined when nothing changes. */
export const scalePriorities = (
  context: Context,
  { osdmap: pending }: ServicePendings,
): UpdateResult | undefined => {
  const { pools } = context.services.osdmap.map
  let [lowest, highest] = [-PRIORITY_MAX, PRIORITY_MAX]
  for (const pool of pools.values()) {
    lowest = Math.min(lowest, priorityOf(pool))
    highest = Math.max(highest, priorityOf(pool))
  }
  if (lowest === -PRIORITY_MAX && highest === PRIORITY_MAX) return undefined
  let scaledPending = pending
  for (const id of pools.keys()) {
    const pool = nextPool(context, pending, id)
    const priority = priorityOf(pool)
    const extremePriority = priority < 0 ? -lowest : highest
    if (priority === 0 || extremePriority === PRIORITY_MAX) continue
    // Ceph calculates in single precision and truncates the result.
    const value = BigInt(Math.trunc(Math.fround(Math.fround(priority / extremePriority) * PRIORITY_MAX)))
    const options =
      value === 0n
        ? withoutEntry(pool.options, PRIORITY_KEY)
        : withEntry(pool.options, PRIORITY_KEY, { type: 'int', value })
    scaledPending = withPool(scaledPending, id, { ...pool, options, lastChange: pending.inc.epoch })
  }
  return { _tag: 'Prepared', pendings: { osdmap: scaledPending }, effects: [], afterCommit: [] }
}
