/** The measured clock skews of the quorum. */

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
  /** The leader's `steppedMs` when the last round began. */
  readonly steppedAtRoundMs?: number
}

export const NO_TIMECHECK: TimecheckState = {
  round: undefined,
  roundNumber: 0n,
  skews: new Map(),
  latencies: new Map(),
  roundsSinceClean: 0,
}
