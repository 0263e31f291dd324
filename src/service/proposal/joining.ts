/** How the steps of one proposal share a version of a service; see working.ts. */
import type { Context, ServiceName, ServicePendings, ServiceStates } from '../contract.ts'

/** Ticks count as daemons. */
export type Author = 'client' | 'daemon'

export interface WorkingService<N extends ServiceName> {
  /** The committed state with the changes of `pending`. */
  readonly state: ServiceStates[N]
  readonly pending: ServicePendings[N]
}

export interface Joining<N extends ServiceName> {
  /** The pending value that a step starts from: it has no changes. */
  readonly fresh: (open: ServicePendings[N]) => ServicePendings[N]
  /** Adds a step; undefined if it needs a version of its own. The first step always fits. `context` has the committed state. */
  readonly join: (
    context: Context,
    working: WorkingService<N>,
    step: ServicePendings[N],
    author: Author,
  ) => WorkingService<N> | undefined
  /** Takes the leader's in-memory state from a step that proposes nothing. */
  readonly keep?: (open: ServicePendings[N], step: ServicePendings[N]) => ServicePendings[N]
}
