/** Older recordings have the fields of `liveness` in `lease`, some of them under other names. */
import type { LeaseState } from '../monitor/lease/state.ts'
import { INITIAL_LIVENESS, type LivenessState } from '../monitor/liveness/state.ts'

interface OlderLease extends LeaseState, Partial<Pick<LivenessState, 'silentRounds' | 'lateVoters'>> {
  readonly away?: LivenessState['unreachable']
  readonly stumbles?: LivenessState['flapsMs']
  readonly rushPaidMs?: LivenessState['overloadDrainedMs']
}

/** The fields of `liveness` that every recording has after `splitLease`. */
export type RecordedLiveness = Omit<LivenessState, 'absentVoters'>

/** Converts a recorded state's `lease` to the current `lease` and `liveness`. */
export const splitLease = (state: {
  readonly lease: OlderLease
  readonly liveness?: RecordedLiveness
}): { readonly lease: LeaseState; readonly liveness: RecordedLiveness } => {
  const {
    silentRounds = INITIAL_LIVENESS.silentRounds,
    lateVoters = INITIAL_LIVENESS.lateVoters,
    away: unreachable = INITIAL_LIVENESS.unreachable,
    stumbles: flapsMs = INITIAL_LIVENESS.flapsMs,
    rushPaidMs: overloadDrainedMs = INITIAL_LIVENESS.overloadDrainedMs,
    ...lease
  } = state.lease
  return {
    lease,
    liveness: state.liveness ?? { silentRounds, unreachable, flapsMs, lateVoters, overloadDrainedMs },
  }
}
