/** Updates the state of state.ts within that of the monitor. */
import type { Turn } from '#monitor/core/turn.ts'
import type { AdmissionState } from './state.ts'

export const updateAdmission = (turn: Turn<'quorum'>, patch: Partial<AdmissionState>): void =>
  turn.update({ admission: { ...turn.state.admission, ...patch } })
