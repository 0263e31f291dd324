/**
 * Each restore or recovery begins a timeline, and abandons the previous one. It writes a monmap whose epoch is far above the last one, and
 * neither Monclave nor Ceph trims monmaps: so the jumps in their epochs are the lineage of a store.
 */
import { createHash } from 'node:crypto'
import type { StoreView } from '../store/view.ts'

/** The timeline of a cluster that was never restored. */
export const FIRST_TIMELINE = '0'.repeat(16)

/**
 * A config-key: the Paxos version at which this timeline forked. A restore from a vault does not set it, because it skips none of the
 * vault's commits.
 */
export const FORK_KEY = 'monclave/forked-at'

/** The ids of the timelines through which a store has gone, oldest first. */
export const lineageOf = (store: StoreView): readonly string[] => [
  FIRST_TIMELINE,
  ...[...store.range('monmap', '0', ':')]
    .sort(([a], [b]) => Number(a) - Number(b))
    .filter(([epoch], i) => i > 0 && !store.has('monmap', String(Number(epoch) - 1)))
    .map(([, bytes]) => createHash('sha256').update(bytes).digest('hex').slice(0, FIRST_TIMELINE.length)),
]
