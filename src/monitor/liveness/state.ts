/**
 * The failure detector's state: which monitors are silent or unreachable, and whether this monitor is overloaded.
 *
 * Units:  times are `awakeMs`, the monotonic clock that stops while the machine sleeps.
 */

export interface LivenessState {
  /**
   * Rank → for how many lease rounds that quorum member has been silent. A leader counts for each peon from the peon's first
   * acknowledgement on, and a peon counts for its leader.
   */
  readonly silentRounds: ReadonlyMap<number, number>
  /** Names of the monitors that have timed out, refuse connections or have withdrawn. Any message from a monitor removes its name. */
  readonly unreachable: ReadonlySet<string>
  /** Ranks whose votes may be late. The next election waits for them as long as Ceph does. */
  readonly lateVoters: ReadonlySet<number>
  /** The time at which the leaky bucket of overload.ts is empty. */
  readonly overloadDrainedMs: number
}

export const INITIAL_LIVENESS: LivenessState = {
  silentRounds: new Map(),
  unreachable: new Set(),
  lateVoters: new Set(),
  overloadDrainedMs: 0,
}
