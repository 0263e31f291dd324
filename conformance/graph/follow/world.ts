/**
 * Implements spec/MonFollow.tla with the production heartbeats, a follower's claim and the leader's trims. `claimed` is what
 * `monclave recover` would read from the follower's store. This file supplies the commits and the fetches, which sync/ compares.
 */
import { expectDefined, invariant } from '../../../src/base/assert.ts'
import { version } from '../../../src/base/brand.ts'
import type { Heartbeat } from '../../../src/codec/type/heartbeat.ts'
import { decodePeerMessage } from '../../../src/codec/type/peer-message.ts'
import { FOLLOWER } from '../../../src/detector/tuning.ts'
import { reviewFollowing, runFollowerRound } from '../../../src/monitor/commit/sync/follower/batch.ts'
import { versionsToKeep } from '../../../src/monitor/commit/sync/follower/copy.ts'
import type { MonitorState } from '../../../src/monitor/core/state.ts'
import { Turn } from '../../../src/monitor/core/turn.ts'
import { sendHeartbeat } from '../../../src/monitor/detection/heartbeat/send.ts'
import { linkTo } from '../../../src/monitor/detection/peer/access.ts'
import { readQuorumLoss } from '../../../src/monitor/quorum/lost-majority.ts'
import { PAXOS_OPTIONS } from '../../../src/paxos/state.ts'
import { trimOps } from '../../../src/paxos/trim.ts'
import { firstStore, monitorOf } from '../../../tools/harness/simulated/simulated-mon.ts'
import type { Code } from '../first-difference.ts'
import { runHandler, STAMP } from '../handlers.ts'
import { reportOf, withHeartbeat, withPreVoteMode } from '../links.ts'
import { variablesText } from '../plain.ts'
import type { FollowModel } from './graph.ts'

/** The peers have the ranks of their numbers in the specification. */
const [FOLLOWER_RANK, LEADER_RANK] = [0, 1]
/** The moment n of the specification is n ms after this time. */
const STARTED_MS = STAMP.now - 1000

interface FollowWorld {
  readonly chosen: number
  readonly first: number
  readonly accepted: readonly number[]
  readonly follower: MonitorState
  /** The follower's last heartbeat at the leader. */
  readonly announcement: Heartbeat
}

type Move = readonly [{ readonly action: string }, FollowWorld]

const heartbeatOf = (state: MonitorState, to: number): Heartbeat => {
  const message = runHandler(state, (turn) => sendHeartbeat(turn, to)).sent[0]?.message
  const heartbeat = message?._tag === 'MMonPing' ? decodePeerMessage(message.padding) : undefined
  invariant(heartbeat?._tag === 'Heartbeat', 'no heartbeat is sent')
  return heartbeat
}

const withStored = (state: MonitorState, stored: Partial<MonitorState['paxos']['stored']>): MonitorState => ({
  ...state,
  paxos: { ...state.paxos, stored: { ...state.paxos.stored, ...stored } },
})

const momentOf = (ms: number | undefined): number => (ms === undefined ? 0 : ms - STARTED_MS)

export const followCode = ({
  PeerCount,
  MaxVersion,
  HeldMax,
  Trims,
  Claims,
}: FollowModel): Code<FollowWorld> => {
  const peers = Array.from({ length: PeerCount }, (_, at) => at + 1)
  const names = Array.from({ length: PeerCount + 1 }, (_, rank) => String.fromCharCode(97 + rank))
  /** With paxos_min = 1, the leader keeps `heldFactor` versions. So many of them stand for one of the specification. */
  const scale = Number(FOLLOWER.heldFactor) / HeldMax
  const real = (modelled: number) => version(BigInt(scale * modelled))
  const monitors = names.map((name, rank): MonitorState => {
    const state = monitorOf(name, rank, firstStore(names), { startedMs: STARTED_MS })
    return { ...state, rank, peers: { ...state.peers, report: reportOf(state, []) } }
  })
  const monitor = (rank: number): MonitorState => expectDefined(monitors[rank], 'a monitor')
  const ownOf = ({ follower }: FollowWorld): number => Number(follower.paxos.stored.lastCommitted) / scale

  const echoes = new Map<string, Heartbeat>()
  /** The peer has only accepted its last version. */
  const echoOf = (peer: number, moment: number, accepted: number): Heartbeat => {
    const key = `${peer} ${moment} ${accepted}`
    const { stored } = monitor(peer).paxos
    const value = { pn: stored.acceptedPn, value: Buffer.alloc(0) }
    const state = withStored(monitor(peer), { lastCommitted: version(real(accepted) - 1n), accepted: value })
    const asked = { report: reportOf(state, []), sentMs: STARTED_MS + moment }
    const echo =
      echoes.get(key) ?? heartbeatOf(withHeartbeat(state, FOLLOWER_RANK, STAMP.awakeMs, asked), FOLLOWER_RANK)
    echoes.set(key, echo)
    return echo
  }

  const withOwn = (world: FollowWorld, own: number): FollowWorld => ({
    ...world,
    follower: withStored(world.follower, { lastCommitted: real(own) }),
  })

  const announce = (world: FollowWorld): FollowWorld => ({
    ...world,
    announcement: heartbeatOf(world.follower, LEADER_RANK),
  })

  const mayTrim = ({ first, chosen, announcement }: FollowWorld): boolean => {
    const heard = withHeartbeat(monitor(LEADER_RANK), FOLLOWER_RANK, STAMP.awakeMs, announcement)
    const state = withStored(heard, { firstCommitted: real(first), lastCommitted: real(chosen) })
    const turn = new Turn({ ...state, quorum: { ...state.quorum, ranks: peers } }, STAMP)
    return (
      trimOps(state.paxos, { ...PAXOS_OPTIONS, trimMin: 0n, versionsMin: versionsToKeep(turn, 1n) }).length >
      0
    )
  }

  function* quorumMoves(world: FollowWorld): Generator<Move> {
    const { chosen, first, accepted } = world
    for (const [at, last] of accepted.entries())
      if (last <= chosen && chosen < MaxVersion)
        yield [{ action: 'Accept' }, { ...world, accepted: accepted.with(at, chosen + 1) }]
    if (2 * accepted.filter((last) => last > chosen).length > PeerCount + 1)
      yield [{ action: 'Commit' }, { ...world, chosen: chosen + 1 }]
    if (!Trims) return
    if (mayTrim(world)) yield [{ action: 'Trim' }, { ...world, first: first + 1 }]
    yield [{ action: 'Announce' }, announce(world)]
  }

  function* followerMoves(world: FollowWorld): Generator<Move> {
    const { chosen, first, accepted, follower } = world
    if (ownOf(world) < first) yield [{ action: 'FullSync' }, announce(withOwn(world, chosen))]
    else
      for (let own = ownOf(world) + 1; own <= chosen; own++) yield [{ action: 'Fetch' }, withOwn(world, own)]
    for (const peer of Claims ? peers : [])
      for (
        let moment = Math.max(1, momentOf(linkTo(follower, peer).heartbeat?.echoMs));
        moment <= chosen;
        moment++
      ) {
        const echo = echoOf(peer, moment, accepted[peer - 1] ?? 0)
        yield [{ action: 'Echo' }, { ...world, follower: withHeartbeat(follower, peer, STAMP.awakeMs, echo) }]
      }
    const { state } = runHandler(follower, runFollowerRound)
    const [before, after] = [follower, state].map(({ sync }) => sync.follower?.claim.target)
    if (before !== after)
      yield [{ action: before === undefined ? 'SetTarget' : 'Confirm' }, { ...world, follower: state }]
  }

  const claims = new Map<number | undefined, number>()
  const claimedBy = (follower: MonitorState): number => {
    const key = follower.sync.follower?.claim.confirmedMs
    const claimed =
      claims.get(key) ??
      momentOf(
        readQuorumLoss(runHandler(withPreVoteMode(follower, 'open'), reviewFollowing).state.store)
          ?.confirmedMs,
      )
    claims.set(key, claimed)
    return claimed
  }

  const textOf = (world: FollowWorld): string => {
    const { chosen, first, accepted, follower, announcement } = world
    const target = follower.sync.follower?.claim.target
    const recordOf = (ms?: number, last = 0) => ({ moment: momentOf(ms), version: last / scale })
    return variablesText({
      ...{ chosen, first, accepted },
      own: ownOf(world),
      announced: (announcement.copies?.[0]?.keepFrom ?? 0) / scale,
      echoes: peers
        .map((peer) => linkTo(follower, peer).heartbeat)
        .map((echo) => recordOf(echo?.echoMs, echo?.version)),
      target: recordOf(target?.ms, target?.version),
      claimed: claimedBy(follower),
    })
  }

  const withdrawn = withPreVoteMode(
    withStored(monitor(FOLLOWER_RANK), { lastCommitted: real(1) }),
    'withdrawn',
  )
  const follower = runHandler(withdrawn, reviewFollowing).state
  const announcement = heartbeatOf(follower, LEADER_RANK)
  return {
    initial: { chosen: 1, first: 1, accepted: peers.map(() => 1), follower, announcement },
    textOf,
    successors: (world) => [...quorumMoves(world), ...followerMoves(world)],
  }
}
