/**
 * Makes a new quorum fetch the committed values that all its members lack, before it commits any. One of any majority has accepted each
 * committed value, so this happens only after stores were rolled back.
 *
 * For example, c is left out and follows a and b. Their host crashes, and their disks lose the last ten seconds. They restart and elect,
 * but c's heartbeats show a later version than both have. So they leave the quorum, sync from c, and elect again.
 *
 * Differs (timing): A new quorum first syncs from a monitor outside it that has committed more than all members, and gives up after 20 s
 * without progress. Ceph's quorum gets those values if that monitor votes within mon_election_timeout.
 * Source: spec/MonHandover.tla.
 */
import { addrsOfRank } from '../../../map/mon-map/rank.ts'
import { GRADE, gradeOf } from '../../../pre-vote/plan.ts'
import type { MonitorState } from '../../core/state.ts'
import type { Turn } from '../../core/turn.ts'
import { linkTo, peerRanks } from '../../detection/peer/access.ts'
import { acceptedVersionOf } from '../../commit/sync/follower/copy.ts'
import { isEnabled, reportsOf } from '../../detection/peer/support.ts'
import { probePeers } from '../probe/probe.ts'
import { namesOfRanks } from './intact.ts'
import { isRefused } from './refusal.ts'
import { infoOf } from './store-info.ts'
import { updateAdmission } from './update.ts'

/**
 * A monitor that is ahead counts as lost after this time without progress, or without a heartbeat. Each of its three replies (probe, cookie,
 * chunk) waits for its disk, so this allows for the slowest disk that can vote in Ceph's elections.
 */
export const HANDOVER_TIMEOUT_MS = 20_000

/** The last version that a peer has committed; with `isIndirect`, also a peer of a peer. Source: `Ahead`. */
export const heardVersionOf = ({ state, awakeMs }: Turn, isIndirect = false): number =>
  Math.max(
    0,
    ...peerRanks(state).map((rank) => {
      const { heartbeat, receivedMs } = linkTo(state, rank)
      const isCounted =
        awakeMs - receivedMs < HANDOVER_TIMEOUT_MS && !isRefused(state, addrsOfRank(state.monmap, rank))
      const { committed = 0, heardCommitted = 0 } = (isCounted ? heartbeat : undefined) ?? {}
      return Math.max(committed, isIndirect ? heardCommitted : 0)
    }),
  )

/** The last version that one of `members` is known to have accepted. A vote is newer than a heartbeat, but omits an uncommitted value. */
const heldVersionOf = (state: MonitorState, members: readonly string[]): number =>
  Math.max(
    acceptedVersionOf(state),
    ...members.flatMap((name) => [
      Number(infoOf(state, name)?.version ?? 0n),
      state.peers.links.get(name)?.heartbeat?.version ?? 0,
    ]),
  )

export const isAwaitingHandover = ({ admission }: MonitorState): boolean =>
  admission.handover?.isAbandoned === false

/**
 * Leaves a quorum that has just formed, if a monitor is ahead of all members. Paxos's recovery needs every member, so nothing is committed.
 * The leader also waits for a monitor that only a peon hears, or else it would go on without that peon.
 *
 * Source: `BeginHandover`.
 */
export const beginHandoverIfBehind = (turn: Turn<'quorum'>): void => {
  const { state, awakeMs } = turn
  const { handover: last } = state.admission
  const isIndirect = state.phase === 'leader'
  const members = namesOfRanks(state, state.quorum.ranks)
  const [version, heldVersion] = [heardVersionOf(turn, isIndirect), heldVersionOf(state, members)]
  if (!isEnabled(state) || version <= heldVersion || (last?.isAbandoned === true && version <= last.version))
    return
  updateAdmission(turn, {
    handover: { version, members, isIndirect, heldVersion, progressMs: awakeMs, isAbandoned: false },
  })
  turn.log(0, `another monitor has committed version ${version}, but the members have only ${heldVersion}`)
  turn.defer({ _tag: 'Bootstrap', reason: 'the members must fetch the values that they lack' })
}

/**
 * Ends the wait when a member has the values, or when they do not arrive. Called in each round of heartbeats. A store sync has its own
 * timeouts, and may take hours.
 *
 * Source: `EndHandover` and `GiveUp`.
 */
export const reviewHandover = (turn: Turn<'quorum'>): void => {
  const { state, awakeMs } = turn
  const { handover } = state.admission
  if (handover?.isAbandoned !== false) return
  const { version, members, isIndirect } = handover
  const heldVersion = heldVersionOf(state, members)
  const isSyncing = reportsOf(state).some(
    (report, rank) => report?.isSyncing === true && members.includes(report.names[rank] ?? ''),
  )
  if (heldVersion >= Math.min(version, heardVersionOf(turn, isIndirect)))
    updateAdmission(turn, { handover: undefined })
  else if (heldVersion > handover.heldVersion)
    updateAdmission(turn, { handover: { ...handover, heldVersion, progressMs: awakeMs } })
  else if (!isSyncing && awakeMs - handover.progressMs >= HANDOVER_TIMEOUT_MS) {
    updateAdmission(turn, { handover: { ...handover, isAbandoned: true } })
    turn.reach('a handover is abandoned')
    turn.log(0, `no monitor hands over the versions ${heldVersion + 1} to ${version}: they count as lost`)
  }
  if (state.phase === 'probing' && !isAwaitingHandover(turn.state)) probePeers(turn)
}

/**
 * Whether this monitor must not empty its store for a full sync from `provider`, because another member does so first: the one with the
 * fewest values among those that reach it. If the provider is lost meanwhile, that member can sync back from the others.
 */
export const mustKeepStore = (state: MonitorState, provider: number): boolean => {
  const own = acceptedVersionOf(state)
  return reportsOf(state).some((report, rank) => {
    const version = linkTo(state, rank).heartbeat?.version ?? Infinity
    const isFirst = version < own || (version === own && rank > state.rank)
    return (
      rank !== state.rank &&
      state.admission.handover?.members.includes(state.monmap.ranks[rank] ?? '') === true &&
      isFirst &&
      gradeOf(report?.grades, [provider]) > GRADE.down
    )
  })
}
