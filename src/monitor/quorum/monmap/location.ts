/**
 * The CRUSH location of --set-crush-location, which a monitor asks the leader to record.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::finish_election.
 */
import { sameEntries } from '#base/ordered.ts'
import type { MMonJoin } from '#ceph/message/mon-join.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { selfSession } from '#monitor/operator/log/cluster-log.ts'
import { sendToRank } from '../peer.ts'

export const joinMessage = ({ config, newLocation }: MonitorState): MMonJoin => ({
  _tag: 'MMonJoin',
  version: 0n,
  fsid: config.fsid,
  name: config.name,
  addrs: config.addrs,
  crushLoc: newLocation ?? new Map(),
  forceLoc: newLocation !== undefined,
})

/** Forgets the command line's CRUSH location once the monmap contains it, so that a later change by a command is not undone. */
export const clearAppliedLocation = (turn: Turn<'quorum'>): void => {
  const { newLocation, monmap, config } = turn.state
  const ownEntry = monmap.mons.get(config.name)
  if (newLocation !== undefined && ownEntry !== undefined && sameEntries(newLocation, ownEntry.crushLoc))
    turn.update({ newLocation: undefined })
}

/** After an election: a monitor that has helped to form the quorum has had no leader to ask before. */
export const requestLocation = (turn: Turn<'quorum'>): void => {
  clearAppliedLocation(turn)
  const { state } = turn
  if (state.newLocation === undefined) return
  const message = joinMessage(state)
  if (state.quorum.leader !== state.rank) sendToRank(turn, state.quorum.leader, message)
  else
    turn.defer({
      _tag: 'Dispatch',
      request: { session: selfSession(state), tid: 0n, command: undefined, message },
    })
}
