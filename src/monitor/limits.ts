/** The limits of the core that a simulation may change. node/limits.ts relates them to those of the messenger and the store. */
import {
  BATCH_BYTES_MAX,
  CHUNK_BYTES_MAX,
  RECENT_VALUES_BYTES_MAX,
  SHARE_BYTES_MAX,
  VALUE_BYTES_MAX,
} from './commit/limit.ts'

export interface MonitorLimits {
  /** commit/limit.ts explains these five, at the constants of the same names. */
  readonly batchBytesMax: number
  readonly valueBytesMax: number
  readonly shareBytesMax: number
  readonly newsBytesMax: number
  readonly chunkBytesMax: number
  /** How many small requests a peon forwards ahead of the leader; see request/forward.ts. The windows of two peons fill a proposal. */
  readonly forwardWindow: number
  /**
   * Waiting requests beyond which sessions with more than an equal share are paused. The limit exceeds the number of failure reports
   * that a leader holds (request/held-report.ts), because such a report may be released only by a further message of its sender.
   */
  readonly requestsMax: number
}

export const MONITOR_LIMITS: MonitorLimits = {
  batchBytesMax: BATCH_BYTES_MAX,
  valueBytesMax: VALUE_BYTES_MAX,
  shareBytesMax: SHARE_BYTES_MAX,
  newsBytesMax: RECENT_VALUES_BYTES_MAX,
  chunkBytesMax: CHUNK_BYTES_MAX,
  forwardWindow: 1024,
  requestsMax: 60_000,
}

export const limitsOf = ({
  config,
}: {
  readonly config: { readonly limits?: MonitorLimits }
}): MonitorLimits => config.limits ?? MONITOR_LIMITS
