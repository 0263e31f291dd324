/** The measured clock skews of the quorum. */

/** A range of wall-clock times, as offsets from `bootMs`. */
export interface OffsetRange {
  readonly minMs: number
  readonly maxMs: number
}

export interface TimecheckState {
  /** The round in progress, or undefined between rounds. */
  readonly round: { readonly startedMs: number; readonly waiting: ReadonlyMap<number, number> } | undefined
  /** Odd during a round, even between rounds. */
  readonly roundNumber: bigint
  /** Rank → lower bound of its clock skew, in seconds; negative when its clock is behind. */
  readonly skews: ReadonlyMap<number, number>
  /** Rank → round-trip time in seconds, averaged. */
  readonly latencies: ReadonlyMap<number, number>
  readonly roundsSinceClean: number
  /** The leader's `steppedMs` when the last round began; undefined before the first. */
  readonly steppedAtRoundMs: number | undefined
  /** Rank → the wall clock in this round, as an offset from `bootMs`. A peon has only its own. */
  readonly offsetsMs: ReadonlyMap<number, number>
  /** The result of the last complete round, also of an earlier quorum; see majority-time.ts. */
  readonly majority: OffsetRange | undefined
}

export const NO_TIMECHECK: TimecheckState = {
  round: undefined,
  roundNumber: 0n,
  skews: new Map(),
  latencies: new Map(),
  roundsSinceClean: 0,
  steppedAtRoundMs: undefined,
  offsetsMs: new Map(),
  majority: undefined,
}
