/** Builds the local Paxos events of a monitor (timers, completed writes, the start and end of a term) from trace lines. */
import { epoch, rank, version } from '#base/brand.ts'
import { timerEvent, type PaxosEvent, type PaxosTimer } from '#consensus/paxos/event.ts'
import type { PaxosState } from '#consensus/paxos/state.ts'
import { armedTimers } from '#consensus/paxos/timer.ts'
import type { TraceLine } from '#consensus/trace/line.ts'

/** All events have this time, so a lease never expires by the clock, only through a timer event. */
export const NOW_MS = 1

export const TIMER_OF: Readonly<Record<string, PaxosTimer>> = {
  CollectTimeout: 'collect',
  AcceptTimeout: 'accept',
  LeaseAckTimeout: 'leaseAck',
  LeaseRenewTimeout: 'leaseRenew',
  LeaseTimeout: 'lease',
}

/**
 * Builds the event of monitor `node` in a cluster of `size`. Undefined for a timer that is not running, for a proposal and for a message.
 * Throws when `args` do not match the action.
 */
export const localEvent = (
  action: string,
  args: TraceLine['args'],
  state: PaxosState,
  node: number,
  size: number,
): PaxosEvent | undefined => {
  const timer = TIMER_OF[action]
  if (timer !== undefined) return armedTimers(state).includes(timer) ? timerEvent(timer, NOW_MS) : undefined
  switch (action) {
    case 'LeaderInit':
    case 'PeonInit': {
      const { epoch: termEpoch, leader, quorum } = args
      const term = {
        epoch: epoch(Number(termEpoch)),
        rank: rank(node),
        leader: rank(Number(leader)),
        quorum: (Array.isArray(quorum) ? quorum : []).map((member) => rank(Number(member))),
        monCount: size,
      }
      return { _tag: action, term, now: NOW_MS }
    }
    case 'BeginWritten':
    case 'CommitWritten':
    case 'RefreshDone':
      return {
        _tag: action,
        epoch: epoch(Number(args['epoch'])),
        version: version(BigInt(String(args['version']))),
        now: NOW_MS,
      }
    case 'Restart':
    case 'Shutdown':
      return { _tag: action, now: NOW_MS }
    default:
      return undefined
  }
}
