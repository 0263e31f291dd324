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
 * already, the probe's reply starts a full sync instead (../choice.ts).
 *
 * Source: spec/MonSync.tla; `Learn` in spec/MonMembership.tla.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '../../../../base/assert.ts'
import { decodeFrom } from '../../../../codec/reader.ts'
import { type EntityAddrvec, sameAddrvec } from '../../../../codec/type/entity-addr.ts'
import { decodeTransaction } from '../../../../store/transaction.ts'
import { FOLLOWER } from '../../../../detector/tuning.ts'
import { addrsOfRank } from '../../../../map/mon-map/rank.ts'
import { type MMonProbe, PROBE_OP } from '../../../../message/mon-probe.ts'
import { type MMonSync, SYNC_OP } from '../../../../message/mon-sync.ts'
import { PAXOS_PREFIX } from '../../../../paxos/state.ts'
import { gradeOf } from '../../../../pre-vote/plan.ts'
import { otherQuorumOf } from '../../../detection/peer/gate.ts'
import { reportsOf } from '../../../detection/peer/support.ts'
import { abstains } from '../../../quorum/admission/marker.ts'
import { recordEndOfFollowing } from '../../../quorum/lost-majority.ts'
import { sendToAddrs } from '../../../quorum/peer.ts'
import { probeMessage } from '../../../quorum/probe/probe.ts'
import type { MonitorState } from '../../../core/state.ts'
import type { Turn } from '../../../core/turn.ts'
import { saveMonmapOp } from '../drop.ts'
import { syncMessage } from '../message.ts'
import { recentChunkOps } from '../requester.ts'
import { checkTransition } from '../machine.ts'
import type { Batch, BatchRequest, Follower } from '../state.ts'
import type { SyncAction } from '../transitions.ts'
import { advanceClaim } from './claim.ts'
import { isWithdrawn, peerRanks } from '../../../detection/peer/access.ts'

const setFollower = (turn: Turn<'sync'>, follower: Follower | undefined): void =>
  turn.update({ sync: { ...turn.state.sync, follower } })

const transition = (turn: Turn<'sync'>, action: SyncAction, follower: Follower | undefined): void => {
  const from = turn.state.sync.follower?.batch.mode ?? 'off'
  checkTransition('follower', from, action, follower?.batch.mode ?? 'off')
  setFollower(turn, follower)
}

const pause = ({ steadyMs }: Turn): Batch => ({ mode: 'paused', sinceMs: steadyMs })

/** Sends a request, and returns what each mode that waits for the reply has. */
const sendRequest = (
  turn: Turn,
  provider: EntityAddrvec,
  message: MMonProbe | MMonSync,
): BatchRequest & Pick<Batch, 'sinceMs'> => {
  sendToAddrs(turn, provider, message)
  return { provider, sinceMs: turn.steadyMs, nextWrite: turn.state.nextWrite }
}

/** Begins or ends following; called when the mode of the pre-vote has changed. */
export const reviewFollowing = (turn: Turn<'sync'>): void => {
  const { state, steadyMs } = turn
  const { follower } = state.sync
  if (isWithdrawn(state) === (follower !== undefined)) return
  if (follower === undefined) {
    const times = { progressMs: steadyMs, timeoutMs: FOLLOWER.timeoutMs }
    transition(turn, 'StartFollowing', { batch: pause(turn), claim: {}, ...times })
    return
  }
  transition(turn, 'StopFollowing', undefined)
  const { confirmedMs } = follower.claim
  if (confirmedMs !== undefined && otherQuorumOf(state) === undefined) recordEndOfFollowing(turn, confirmedMs)
}

/** Ends a batch whose probe has started a store sync instead. */
export const pauseForSync = (turn: Turn<'sync'>): void => {
  const { follower } = turn.state.sync
  if (follower?.batch.mode === 'awaitingProbe')
    transition(turn, 'HandleProbeReply', { ...follower, batch: pause(turn) })
}

/** Called in each round of heartbeats: begins the next batch after the pause, or with another provider after a timeout. */
export const runFollowerRound = (turn: Turn<'sync'>): void => {
  const { state, steadyMs } = turn
  const { sync, writes, phase, config } = state
  if (sync.follower === undefined || !isWithdrawn(state)) return
  const { batch } = sync.follower
  const restarted = { ...batch, sinceMs: steadyMs }
  if (phase !== 'probing')
    return void setFollower(turn, { ...sync.follower, batch: restarted, progressMs: steadyMs })
  const follower = { ...sync.follower, claim: advanceClaim(state, sync.follower.claim) }
  const isPause = batch.mode === 'paused'
  const isUnsent = !isPause && writes.some(({ write }) => write < batch.nextWrite)
  setFollower(turn, isUnsent ? { ...follower, batch: restarted } : follower)
  if (isUnsent || steadyMs - batch.sinceMs < (isPause ? FOLLOWER.pauseMs : follower.timeoutMs)) return
  const providers = providersOf(state)
  const failed = isPause ? -1 : providers.findIndex((addrs) => sameAddrvec(addrs, batch.provider))
  const provider = providers[failed + 1] ?? providers[0]
  if (provider === undefined) return
  if (!isPause) turn.reach('a follower abandons a batch')
  const timeoutMs = Math.min(follower.timeoutMs * (isPause ? 1 : 2), config.options.ms('mon_sync_timeout'))
  const request = sendRequest(turn, provider, probeMessage(turn, PROBE_OP.PROBE))
  const next = { ...follower, timeoutMs, batch: { mode: 'awaitingProbe', ...request } } as const
  transition(turn, isPause ? 'Probe' : 'AbortBatch', next)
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

/** Asks for the missing values. Called when the provider's reply to the probe has shown that it has them, and the same history. */
export const fetchValues = (turn: Turn<'sync'>): void => {
  const { sync, paxos } = turn.state
  const { follower } = sync
  if (follower?.batch.mode !== 'awaitingProbe') return
  const message = syncMessage({ op: SYNC_OP.GET_COOKIE_RECENT, lastCommitted: paxos.stored.lastCommitted })
  const request = sendRequest(turn, follower.batch.provider, message)
  transition(turn, 'HandleProbeReply', { ...follower, batch: { mode: 'awaitingCookie', ...request } })
}

const askForChunk = (turn: Turn, provider: EntityAddrvec, cookie: bigint): Batch => ({
  mode: 'awaitingChunk',
  cookie,
  ...sendRequest(turn, provider, syncMessage({ op: SYNC_OP.GET_CHUNK, cookie })),
})

/** Handles a provider's reply, and ignores those to abandoned requests. Returns false if this monitor is not fetching as a follower. */
export const handleFollowerReply = (turn: Turn<'sync'>, connection: number, m: MMonSync): boolean => {
  const { sync, phase, paxos, monConnections } = turn.state
  const { follower } = sync
  if (follower === undefined || phase !== 'probing') return false
  const { batch } = follower
  if (batch.mode === 'paused' || !sameAddrvec(monConnections.get(connection)?.addrs ?? [], batch.provider))
    return true
  const isCookie = m.op === SYNC_OP.COOKIE && m.lastCommitted === paxos.stored.lastCommitted
  const isChunk = m.op === SYNC_OP.CHUNK || m.op === SYNC_OP.LAST_CHUNK
  if (isCookie && batch.mode === 'awaitingCookie')
    transition(turn, 'HandleCookie', { ...follower, batch: askForChunk(turn, batch.provider, m.cookie) })
  else if (isChunk && batch.mode === 'awaitingChunk' && m.cookie === batch.cookie && storeChunk(turn, m)) {
    const { steadyMs } = turn
    transition(turn, 'HandleChunk', {
      ...follower,
      progressMs: steadyMs,
      timeoutMs: Math.max(FOLLOWER.timeoutMs, follower.timeoutMs / 2, 2 * (steadyMs - batch.sinceMs)),
      ...(m.op === SYNC_OP.CHUNK
        ? { batch: askForChunk(turn, batch.provider, batch.cookie) }
        : { batch: pause(turn), currentMs: batch.sinceMs }),
    })
  }
  return true
}

/** Returns false for an unusable chunk. That is ignored, like NO_COOKIE, so that the timeout leads to another provider. */
const storeChunk = (turn: Turn<'sync'>, m: MMonSync): boolean => {
  const { state } = turn
  invariant(state.paxos.mode === 'electing', 'a follower takes part in Paxos')
  if (m.lastCommitted <= state.store.u64(PAXOS_PREFIX, 'last_committed')) return true
  const chunk = decodeFrom(decodeTransaction, m.chunk)
  const ops = E.isRight(chunk) ? recentChunkOps(state.store, chunk.right.ops, m.lastCommitted) : undefined
  if (ops === undefined) {
    turn.reach('a sync gets an unusable chunk')
    turn.log(0, `the fetched values up to ${m.lastCommitted} are incomplete`)
    return false
  }
  // The values may lead through earlier monmaps, under which a monitor that abstains must not restart.
  turn.write(abstains(state) ? [saveMonmapOp(turn), ...ops] : ops, true)
  turn.defer({ _tag: 'ValuesFetched', ops })
  turn.update({ sync: { ...state.sync, hasFollowed: true } })
  return true
}
