/** The faults of links that this monitor knows of, for health, metrics and `mon_status`. */
import { GRADE } from '../../../pre-vote/plan.ts'
import type { LinkFault } from '../../../service/health/link.ts'
import type { MonitorState } from '../../core/state.ts'
import { isEnabled, reportsOf } from './support.ts'

const NO_FAULTS: readonly LinkFault[] = []

/** Lists the faults in all reports. Links to a monitor that nobody reaches are omitted, because that monitor is down. */
export const linkFaultsOf = (state: MonitorState): readonly LinkFault[] => {
  if (!isEnabled(state)) return NO_FAULTS
  const reports = reportsOf(state)
  const { ranks } = state.monmap
  const isRunning = (rank: number): boolean =>
    reports.some((report) => (report?.grades[rank] ?? GRADE.down) > GRADE.down)
  return ranks.flatMap((from, rank) =>
    ranks.flatMap((to, peer) => {
      const fault = reports[rank]?.faults[peer] ?? ''
      const isReal =
        fault === 'down' || fault === 'refused'
          ? isRunning(peer) && state.peers.report?.plan?.isSettled !== false
          : fault !== ''
      return isReal ? [{ from, to, fault }] : []
    }),
  )
}
