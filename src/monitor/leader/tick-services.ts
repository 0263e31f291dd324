/** Periodic work of the services, on a leader that can write. Source: ceph src/mon/Monitor.cc Monitor::tick. */
import { SERVICE_ORDER } from '../../service/contract.ts'
import { SERVICES } from '../../service/registry.ts'
import { contextOf } from '../context.ts'
import type { Turn } from '../turn.ts'
import { isWriteable } from '../commit/proposal.ts'
import { maybeTrim } from './trim.ts'
import { applyUpdate } from '../request/update.ts'

/** How many OSDs a tick looks at in a unit of work; see WORK_MAX in turn.ts. */
const OSDS_PER_WORK = 20

/** A busy leader nearly always has a proposal under way. Its tick stays due until it is between two of them. */
export const tickServices = (turn: Turn<'commit' | 'request'>): void => {
  if (!isWriteable(turn)) {
    if (turn.state.areServicesActive) turn.update({ isTickDue: true })
    return
  }
  turn.update({ isTickDue: false })
  turn.spend(turn.state.services.osdmap.map.osds.length / OSDS_PER_WORK)
  for (const name of SERVICE_ORDER) {
    const { pendings } = turn.state
    const result = pendings === undefined ? undefined : SERVICES[name].tick?.(contextOf(turn), pendings)
    if (result !== undefined) applyUpdate(turn, undefined, result)
  }
  maybeTrim(turn)
}
