/**
 * A monitor's standing says whether it takes part in a quorum, and if not, what it waits for. It is derived from the phase,
 * the pre-vote, the monmap and the store, so that no handler has to combine these itself.
 */
import { invariant } from '#base/assert.ts'
import { sameEntries } from '#base/ordered.ts'
import { isBlankIp } from '#ceph/codec/type/entity-addr.ts'
import type { MonitorState } from '../core/state.ts'
import { isWithdrawn } from '../detection/peer/access.ts'
import { mayCall } from '../detection/peer/gate.ts'
import { abstains } from './admission/marker.ts'
import { isMoving } from './monmap/move.ts'

/** The first of these that applies. From `withdrawn` on, the monitor is probing. */
export type Standing =
  | 'stopped'
  | 'member'
  | 'syncing'
  /** After `quorum exit`, it stays here without voting, as Ceph's monitor does. */
  | 'electing'
  /** A settled plan leaves it out, or its disk hangs; `left_out` in `mon_status` gives the reason. */
  | 'withdrawn'
  /** The pre-vote does not let it interrupt the working quorum yet. */
  | 'postponed'
  /** Its addresses differ from those in the monmap; see monmap/move.ts. */
  | 'moving'
  /** The monmap lacks the monitor, its address or its new location. */
  | 'unlisted'
  | 'abstaining'
  | 'eligible'

const isListed = ({ monmap, config, newLocation }: MonitorState): boolean => {
  const entry = monmap.mons.get(config.name)
  return (
    entry !== undefined &&
    !entry.publicAddrs.every(isBlankIp) &&
    (newLocation === undefined || sameEntries(newLocation, entry.crushLoc))
  )
}

export const standingOf = (state: MonitorState): Standing => {
  const { phase } = state
  if (phase === 'shutdown') return 'stopped'
  if (phase === 'leader' || phase === 'peon') return 'member'
  if (phase === 'synchronizing') return 'syncing'
  if (phase === 'electing') return 'electing'
  if (!mayCall(state)) return isWithdrawn(state) ? 'withdrawn' : 'postponed'
  if (isMoving(state)) return 'moving'
  if (!isListed(state)) return 'unlisted'
  return abstains(state) ? 'abstaining' : 'eligible'
}

/** Asserts that the facts behind the standing agree with each other. It runs after every step, so it only compares fields. */
export const assertStanding = (state: MonitorState): void => {
  const { phase, quorum, rank, sync, election, paxos, participation } = state
  if (phase === 'shutdown') return
  const isMember = phase === 'leader' || phase === 'peon'
  const isVoting = election.mode === 'candidate' || election.mode === 'deferring'
  invariant(isMember === quorum.ranks.length > 0, 'only a member has a quorum, and each member has one')
  invariant(isMember === (paxos.mode !== 'electing'), 'the members, and only they, take part in Paxos')
  invariant(
    (phase === 'synchronizing') === (sync.requester !== undefined),
    'a store sync runs in the phase synchronizing, and only there',
  )
  invariant(
    isVoting === (phase === 'electing') || (participation === 'none' && !isVoting),
    'a monitor votes in the phase electing, and only there',
  )
  if (!isMember) return
  invariant(election.mode === phase, 'a member has the role that the election gave it')
  invariant((quorum.leader === rank) === (phase === 'leader'), 'the leader of the quorum leads, and no other')
  invariant(!isWithdrawn(state), 'a monitor that has withdrawn is no member')
}
