/** Tracks whether this monitor is in the monmap. Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::update_from_paxos. */
import { putU64 } from '#ceph/store/transaction.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { abstains } from '../admission/marker.ts'
import { enterPhase } from '../phase.ts'

/** Records that a committed monmap contains this monitor. From then on, the process exits if it is removed from the monmap. */
export const recordJoined = (turn: Turn<'quorum'>): void => {
  const { hasEverJoined, monmap, config, paxos } = turn.state
  // A store without values has a monmap with an epoch only by injection.
  if (
    hasEverJoined ||
    monmap.epoch === 0 ||
    paxos.stored.lastCommitted === 0n ||
    !monmap.mons.has(config.name)
  )
    return
  // Until a new monitor has caught up, the name may be that of a former monitor, which a later monmap removes.
  if (abstains(turn.state)) return
  turn.update({ hasEverJoined: true })
  turn.write([putU64('monitor', 'joined', 1n)], { durable: true })
}

export const exitAsRemoved = (turn: Turn<'quorum'>): void => {
  turn.reach('a removed monitor exits')
  turn.emit({ _tag: 'Exit', code: 0, reason: 'this monitor was removed from the monmap' })
  enterPhase(turn, 'Shutdown')
}
