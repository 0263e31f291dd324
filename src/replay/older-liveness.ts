/** Older recordings have the fields of `liveness` in `lease`, some of them under other names. */
import type { LeaseState } from '../monitor/lease/state.ts'
import { INITIAL_LIVENESS, type LivenessState } from '../monitor/liveness/state.ts'

interface OlderLease extends LeaseState, Partial<Pick<LivenessState, 'silentRounds' | 'lateVoters'>> {
  readonly away?: LivenessState['unreachable']
  readonly stumbles?: readonly number[]
  readonly rushPaidMs?: LivenessState['overloadDrainedMs']
}

/** Converts a recorded state's `lease` to the current `lease` and `liveness`. */
export const splitLease = (state: {
  readonly lease: OlderLease
  readonly liveness?: LivenessState
}): { readonly lease: LeaseState; readonly liveness: LivenessState } => {
  const {
    silentRounds = INITIAL_LIVENESS.silentRounds,
    lateVoters = INITIAL_LIVENESS.lateVoters,
    away: unreachable = INITIAL_LIVENESS.unreachable,
    stumbles: _flaps,
    rushPaidMs: overloadDrainedMs = INITIAL_LIVENESS.overloadDrainedMs,
    ...lease
  } = state.lease
  return {
    lease,
    liveness: state.liveness ?? { silentRounds, unreachable, lateVoters, overloadDrainedMs },
  }
}
