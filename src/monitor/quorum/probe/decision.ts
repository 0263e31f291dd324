/**
 * What a monitor does with the reply to a probe, by its own standing and by the sender of the reply. probe-reply.ts carries it out.
 *
 * Source: ceph src/mon/Monitor.cc handle_probe_reply.
 */
import type { Standing } from '../standing.ts'

/**
 * The first of these that applies. `ahead`: this monitor lacks too many of the sender's values to join without a store sync. `member`: the
 * sender is in a quorum. `voter`: the two would get each other's votes.
 */
export type Sender = 'ahead' | 'member' | 'voter' | 'other'

export type Decision =
  | 'sync'
  | 'call'
  /** Calls an election if the replies so far show enough intact members, or a majority. */
  | 'callIfIntact'
  | 'callIfMajority'
  /** Asks the sender's leader to change the monmap. */
  | 'requestJoin'
  /** Probes again as soon as the pre-vote allows an election. */
  | 'postpone'
  | 'wait'

/** `ignore`: the reply has no effect. `learn`: only its monmap counts. A probing monitor also learns the monmap, and then decides. */
export const REPLY_DECISIONS: Readonly<
  Record<Standing, 'ignore' | 'learn' | Readonly<Record<Sender, Decision>>>
> = {
  stopped: 'ignore',
  member: 'ignore',
  syncing: 'ignore',
  electing: 'learn',
  withdrawn: { ahead: 'sync', member: 'postpone', voter: 'postpone', other: 'postpone' },
  postponed: { ahead: 'sync', member: 'postpone', voter: 'postpone', other: 'postpone' },
  // The quorum first updates the monmap. Votes would only disturb Ceph's monitors, which cannot reply to the new address.
  moving: { ahead: 'sync', member: 'wait', voter: 'callIfMajority', other: 'wait' },
  unlisted: { ahead: 'sync', member: 'requestJoin', voter: 'callIfMajority', other: 'wait' },
  abstaining: { ahead: 'sync', member: 'callIfIntact', voter: 'callIfMajority', other: 'wait' },
  eligible: { ahead: 'sync', member: 'call', voter: 'callIfMajority', other: 'wait' },
}
