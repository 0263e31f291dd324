/**
 * A follower: a monitor that the pre-vote has left out keeps its store current, like a learner in Raft. It votes for nothing, serves no
 * clients, and delays no commit.
 *
 * It stays in the phase `probing`, so it can join an election at any moment. For each batch it probes one member, which compares their
 * histories and monmaps, and then fetches the missing values with the messages of a sync of recent values:
 *
 *   PROBE → REPLY,  GET_COOKIE_RECENT → COOKIE,  GET_CHUNK → LAST_CHUNK,  one durable write,  a pause
 *
 * For example, with 200 commits a second and syncs of 150 ms, it writes some 100 values at a time, twice a second. A request leaves only
 * when the previous write is on disk, so a slower disk gets larger batches, and one that hangs gets none. If the values are trimmed
 * already, the probe's reply starts a full sync instead (quorum/probe/probe-message.ts).
 *
 * Source: spec/MonFollow.tla; `Learn` in spec/MonMembership.tla.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '../../../base/assert.ts'
import { decodeFrom } from '../../../codec/reader.ts'
import { type EntityAddrvec, sameAddrvec } from '../../../codec/type/entity-addr.ts'
import { decodeTransaction } from '../../../store/transaction.ts'
import { FOLLOWER } from '../../../detector/tuning.ts'
import { addrsOfRank, minQuorum } from '../../../map/mon-map/rank.ts'
import { PROBE_OP } from '../../../message/mon-probe.ts'
import { type MMonSync, SYNC_OP } from '../../../message/mon-sync.ts'
import { PAXOS_PREFIX } from '../../../paxos/state.ts'
import { gradeOf } from '../../../pre-vote/plan.ts'
import { acceptedVersionOf } from '../../detection/peer/copy.ts'
import { otherQuorumOf } from '../../detection/peer/gate.ts'
import { reportsOf } from '../../detection/peer/support.ts'
import { abstains } from '../../quorum/admission/marker.ts'
import { recordEndOfFollowing } from '../../quorum/lost-majority.ts'
import { sendToAddrs } from '../../quorum/peer.ts'
import { probeMessage } from '../../quorum/probe/probe.ts'
import type { MonitorState } from '../../core/state.ts'
import type { Turn } from '../../core/turn.ts'
import { saveMonmapOp } from './drop.ts'
import { syncMessage } from './message.ts'
import { recentChunkOps } from './requester.ts'
import type { Follower } from './state.ts'
import { isWithdrawn, linkTo, peerRanks } from '../../detection/peer/access.ts'

const setFollower = (turn: Turn<'sync'>, follower: Follower | undefined): void =>
  turn.update({ sync: { ...turn.state.sync, follower } })

const beginWait = (turn: Turn<'sync'>, follower: Follower, awaits: Follower['awaits']): void =>
  setFollower(turn, { ...follower, awaits, sinceMs: turn.steadyMs, nextWrite: turn.state.nextWrite })

/** Begins or ends following; called when the mode of the pre-vote has changed. */
export const reviewFollowing = (turn: Turn<'sync'>): void => {
  const { state, steadyMs } = turn
  const { follower } = state.sync
  if (isWithdrawn(state) === (follower !== undefined)) return
  if (follower === undefined) {
    const times = { sinceMs: steadyMs, progressMs: steadyMs, timeoutMs: FOLLOWER.timeoutMs }
    setFollower(turn, { awaits: 'nothing', nextWrite: 0, provider: [], cookie: 0n, ...times })
    return
  }
  setFollower(turn, undefined)
  if (follower.confirmedMs !== undefined && otherQuorumOf(state) === undefined)
    recordEndOfFollowing(turn, follower.confirmedMs)
}

/** Called in each round of heartbeats: begins the next batch after the pause, or with another provider after a timeout. */
export const runFollowerRound = (turn: Turn<'sync'>): void => {
  const { state, steadyMs } = turn
  const { sync, writes, phase, config } = state
  if (sync.follower === undefined || !isWithdrawn(state)) return
  if (phase !== 'probing') {
    beginWait(turn, { ...sync.follower, progressMs: steadyMs }, 'nothing')
    return
  }
  const follower = withConfirmation(state, sync.follower)
  const isPause = follower.awaits === 'nothing'
  const isUnsent = !isPause && writes.some(({ write }) => write < follower.nextWrite)
  setFollower(turn, isUnsent ? { ...follower, sinceMs: steadyMs } : follower)
  if (isUnsent || steadyMs - follower.sinceMs < (isPause ? FOLLOWER.pauseMs : follower.timeoutMs)) return
  const providers = providersOf(state)
  const failed = isPause ? -1 : providers.findIndex((addrs) => sameAddrvec(addrs, follower.provider))
  const provider = providers[failed + 1] ?? providers[0]
  if (provider === undefined) return
  const timeoutMs = Math.min(follower.timeoutMs * (isPause ? 1 : 2), config.options.ms('mon_sync_timeout'))
  sendToAddrs(turn, provider, probeMessage(turn, PROBE_OP.PROBE))
  beginWait(turn, { ...follower, provider, timeoutMs }, 'probe')
}

/** The members of a quorum that this monitor hears: the best links first, and then peons before the leader, which has more work. */
const providersOf = (state: MonitorState): readonly EntityAddrvec[] => {
  const reports = reportsOf(state)
  const merit = (rank: number): number =>
    2 * gradeOf(state.peers.report?.grades, [rank]) - Number(reports[rank]?.isLeader)
  return peerRanks(state)
    .filter((rank) => reports[rank]?.quorum.includes(rank) === true)
    .sort((a, b) => merit(b) - merit(a))
    .map((rank) => addrsOfRank(state.monmap, rank))
}

/**
 * Advances the time up to which this store has every acknowledged write. The provider cannot tell, because it may have been deposed. But a
 * write that was acknowledged before this monitor sent a heartbeat was accepted by one of any majority that has echoed that heartbeat.
 *
 * Source: `Echo` and `Confirm` in spec/MonFollow.tla.
 */
const withConfirmation = (state: MonitorState, follower: Follower): Follower => {
  const { monmap, paxos, config } = state
  const { target } = follower
  if (target?.monmapEpoch === monmap.epoch)
    return paxos.stored.lastCommitted >= target.version
      ? { ...follower, confirmedMs: target.ms, target: undefined }
      : follower
  const [reports, count] = [reportsOf(state), minQuorum(monmap.ranks.length) - 1]
  const echoes = peerRanks(state)
    .flatMap((rank) => {
      const { version, echoMs = 0 } = linkTo(state, rank).heartbeat ?? {}
      return reports[rank]?.abstains === false && version !== undefined && echoMs >= config.startedMs
        ? [{ version, echoMs }]
        : []
    })
    .sort((a, b) => b.echoMs - a.echoMs)
    .slice(0, count)
  const ms = echoes[count - 1]?.echoMs
  const version = Math.max(acceptedVersionOf(state), ...echoes.map((echo) => echo.version))
  return { ...follower, target: ms === undefined ? undefined : { version, ms, monmapEpoch: monmap.epoch } }
}

/** Asks for the missing values. Called when the provider's reply to the probe has shown that it has them, and the same history. */
export const fetchValues = (turn: Turn<'sync'>): void => {
  const { sync, paxos } = turn.state
  if (sync.follower === undefined) return
  const { lastCommitted } = paxos.stored
  sendToAddrs(turn, sync.follower.provider, syncMessage({ op: SYNC_OP.GET_COOKIE_RECENT, lastCommitted }))
  beginWait(turn, sync.follower, 'cookie')
}

const askForChunk = (turn: Turn<'sync'>, follower: Follower): void => {
  sendToAddrs(turn, follower.provider, syncMessage({ op: SYNC_OP.GET_CHUNK, cookie: follower.cookie }))
  beginWait(turn, follower, 'chunk')
}

/** Handles a provider's reply, and ignores those to abandoned requests. Returns false if this monitor is not fetching as a follower. */
export const handleFollowerReply = (turn: Turn<'sync'>, connection: number, m: MMonSync): boolean => {
  const { sync, phase, paxos, monConnections } = turn.state
  const { follower } = sync
  if (follower === undefined || phase !== 'probing') return false
  if (!sameAddrvec(monConnections.get(connection)?.addrs ?? [], follower.provider)) return true
  const isChunk = m.op === SYNC_OP.CHUNK || m.op === SYNC_OP.LAST_CHUNK
  if (
    m.op === SYNC_OP.COOKIE &&
    follower.awaits === 'cookie' &&
    m.lastCommitted === paxos.stored.lastCommitted
  )
    askForChunk(turn, { ...follower, cookie: m.cookie })
  else if (isChunk && follower.awaits === 'chunk' && m.cookie === follower.cookie)
    takeChunk(turn, follower, m)
  return true
}

/** Stores a chunk. An unusable one is ignored, like NO_COOKIE, so that the timeout leads to another provider. Source: `Fetch`. */
const takeChunk = (turn: Turn<'sync'>, before: Follower, m: MMonSync): void => {
  const { state, steadyMs } = turn
  invariant(state.paxos.mode === 'electing', 'a follower takes part in Paxos')
  if (m.lastCommitted > state.store.u64(PAXOS_PREFIX, 'last_committed')) {
    const chunk = decodeFrom(decodeTransaction, m.chunk)
    const ops = E.isRight(chunk) ? recentChunkOps(state.store, chunk.right.ops, m.lastCommitted) : undefined
    if (ops === undefined) {
      turn.log(0, `the fetched values up to ${m.lastCommitted} are incomplete`)
      return
    }
    // The values may lead through earlier monmaps, under which a monitor that abstains must not restart.
    turn.write(abstains(state) ? [saveMonmapOp(turn), ...ops] : ops, true)
    turn.defer({ _tag: 'ValuesFetched', ops })
    turn.update({ sync: { ...state.sync, hasFollowed: true } })
  }
  const follower = {
    ...before,
    progressMs: steadyMs,
    timeoutMs: Math.max(FOLLOWER.timeoutMs, before.timeoutMs / 2, 2 * (steadyMs - before.sinceMs)),
  }
  if (m.op === SYNC_OP.CHUNK) askForChunk(turn, follower)
  else beginWait(turn, { ...follower, currentMs: before.sinceMs }, 'nothing')
}
