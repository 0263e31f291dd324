/** The limits of the core that a simulation may change. daemon/limits.ts relates them to those of the messenger and the store. */
import { STEP_ITEMS_MAX } from '#base/work.ts'
import {
  BATCH_BYTES_MAX,
  CHUNK_BYTES_MAX,
  RECENT_VALUES_BYTES_MAX,
  SHARE_BYTES_MAX,
  VALUE_BYTES_MAX,
} from '../commit/limit.ts'

export interface MonitorLimits {
  /** These five limits are described at their default values in commit/limit.ts. */
  readonly batchBytesMax: number
  readonly valueBytesMax: number
  readonly shareBytesMax: number
  readonly recentValuesBytesMax: number
  readonly chunkBytesMax: number
  /** How many small requests a peon may have outstanding at the leader; see request/forward.ts. Two peons' windows fill a proposal. */
  readonly forwardWindow: number
  /**
   * The number of waiting requests above which sessions with more than an equal share are paused. It exceeds the number of failure reports
   * that a leader holds (request/held-report.ts), because only a further message from its sender may release such a report.
   */
  readonly requestsMax: number
  /** The size of the keys and values in one message to a subscriber, if not the default of service/kv/subscribe.ts. */
  readonly keysBytesMax?: number
  /** The number of cached replies, if not the default of commit/reply-cache.ts. */
  readonly repliesMax?: number
  /** The size at which a new set of evicted requests begins, if not the default of commit/reply-cache.ts. */
  readonly evictedSetBytes?: number
  /** The budget of a step, if not the default of base/work.ts. */
  readonly stepItemsMax?: number
  /** The most epochs that an account saves, if not the default of commit/epoch-budget.ts. */
  readonly savedEpochsMax?: number
}

export const MONITOR_LIMITS: MonitorLimits = {
  batchBytesMax: BATCH_BYTES_MAX,
  valueBytesMax: VALUE_BYTES_MAX,
  shareBytesMax: SHARE_BYTES_MAX,
  recentValuesBytesMax: RECENT_VALUES_BYTES_MAX,
  chunkBytesMax: CHUNK_BYTES_MAX,
  forwardWindow: 1024,
  requestsMax: 60_000,
}

export const limitsOf = ({
  config,
}: {
  readonly config: { readonly limits?: MonitorLimits }
}): MonitorLimits => config.limits ?? MONITOR_LIMITS

/** The number of items that one step processes before it leaves the rest to the scheduler. */
export const stepItemsOf = (state: Parameters<typeof limitsOf>[0]): number =>
  limitsOf(state).stepItemsMax ?? STEP_ITEMS_MAX
