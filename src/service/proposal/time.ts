/**
 * The time by which things expire. Normally a majority of the monitors agrees on it, and it is `context.now`. Otherwise, as with two
 * monitors whose clocks differ, only a range is known, and each decision uses the end of the range at which nothing expires early.
 */

/** Milliseconds since 1970; see monitor/quorum/clock/majority-time.ts. */
interface MajorityTime {
  /** This monitor's own clock. */
  readonly ownMs: number
  /** The latest time that the clocks of a majority have reached; 0 until the clocks have been compared. */
  readonly earliestMs: number
  /** The earliest time that the clocks of a majority have not passed. */
  readonly latestMs: number
}

export interface WallClock {
  /** Wall-clock time, in milliseconds since 1970, corrected if a majority contradicts it: for timestamps that are stored, sent or shown. */
  readonly now: number
  /** Undefined while a majority agrees with this monitor's clock. */
  readonly majorityTime?: MajorityTime | undefined
}

/** The time with which a deadline is compared. */
export const earliestNow = ({ now, majorityTime }: WallClock): number => majorityTime?.earliestMs ?? now

/** The time from which a new deadline is counted, if it protects data. */
export const latestNow = ({ now, majorityTime }: WallClock): number => majorityTime?.latestMs ?? now

/** The time with which the timestamps of this monitor's own files are compared. */
export const ownNow = ({ now, majorityTime }: WallClock): number => majorityTime?.ownMs ?? now
