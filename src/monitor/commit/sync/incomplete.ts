/** The running monitors outside the quorum whose store is empty, or in a full sync. Each announces that in its heartbeats. */
import type { MonitorState } from '#monitor/core/state.ts'
import { linkTo } from '#monitor/detection/peer/access.ts'
import type { IncompleteStore } from '#service/health/incomplete-store.ts'

/** The time since this monitor left the quorum or started; undefined if its store is complete. A full sync keeps the version at 0. */
export const incompleteMsOf = (
  { paxos, config, exitedQuorumMs }: MonitorState,
  steadyMs: number,
): number | undefined =>
  paxos.stored.lastCommitted > 0n
    ? undefined
    : Math.round(steadyMs - Math.max(exitedQuorumMs, config.startedMs))

/** This monitor and the peers that it hears, in the order of their ranks. */
export const incompleteStoresOf = (state: MonitorState, steadyMs: number): readonly IncompleteStore[] =>
  state.monmap.ranks.flatMap((name, rank) => {
    const { status, heartbeat } = linkTo(state, rank)
    const announcedMs = status === 'up' ? (heartbeat?.incompleteMs ?? undefined) : undefined
    const lagMs = rank === state.rank ? incompleteMsOf(state, steadyMs) : announcedMs
    return lagMs === undefined || state.quorum.ranks.includes(rank) ? [] : [{ name, lagMs }]
  })
