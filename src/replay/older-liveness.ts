/** Older recordings have the fields of `liveness` in `lease`, some of them under other names, and a map in place of `unreachable`. */
import type { LeaseState } from '../monitor/lease/state.ts'
import { INITIAL_LIVENESS, type LivenessState } from '../monitor/liveness/state.ts'

type OlderUnreachable = ReadonlyMap<string, number> | LivenessState['unreachable']

interface OlderLease extends LeaseState, Partial<Pick<LivenessState, 'silentRounds' | 'lateVoters'>> {
  readonly away?: OlderUnreachable
  readonly stumbles?: readonly number[]
  readonly rushPaidMs?: LivenessState['overloadDrainedMs']
}

/** Converts a recorded state's `lease` to the current `lease` and `liveness`. */
export const splitLease = (state: {
  readonly lease: OlderLease
  readonly liveness?: Omit<LivenessState, 'unreachable'> & { readonly unreachable: OlderUnreachable }
}): { readonly lease: LeaseState; readonly liveness: LivenessState } => {
  const {
    silentRounds = INITIAL_LIVENESS.silentRounds,
    lateVoters = INITIAL_LIVENESS.lateVoters,
    away: unreachable = INITIAL_LIVENESS.unreachable,
    stumbles: _flaps,
    rushPaidMs: overloadDrainedMs = INITIAL_LIVENESS.overloadDrainedMs,
    ...lease
  } = state.lease
  const liveness = state.liveness ?? { silentRounds, unreachable, lateVoters, overloadDrainedMs }
  return { lease, liveness: { ...liveness, unreachable: new Set(liveness.unreachable.keys()) } }
}
