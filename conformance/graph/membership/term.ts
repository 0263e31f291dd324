/** The actions of a quorum in spec/MonMembership.tla, with the production handlers of Paxos. Each returns undefined if the code refuses. */
import { expectDefined } from '#base/assert.ts'
import { epoch, rank, version } from '#base/brand.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { PAXOS_OP, type PaxosOp } from '#ceph/message/mon-paxos.ts'
import { transactionOf } from '#ceph/store/transaction.ts'
import { messageEvent, type PaxosEvent } from '#consensus/paxos/event.ts'
import { paxosMessage, type PaxosMessage } from '#consensus/paxos/message.ts'
import { PAXOS_OPTIONS, PAXOS_PREFIX, paxosLog, type PaxosState } from '#consensus/paxos/state.ts'
import { stepPaxos } from '#consensus/paxos/step.ts'
import { endUnnecessarySync } from '#monitor/commit/sync/drop.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { Turn } from '#monitor/core/turn.ts'
import { endAbstentionIfRecovered } from '#monitor/quorum/admission/abstention.ts'
import { abandonReusedNumber, hasEnoughIntact } from '#monitor/quorum/admission/intact.ts'
import { abstains } from '#monitor/quorum/admission/marker.ts'
import { NO_QUORUM } from '#monitor/quorum/quorum.ts'
import { indexOf, memoized, refresh, run, STAMP, valueOf } from './monitor.ts'
import { admits, knowing } from './probe.ts'

const { now } = STAMP

interface Sent {
  readonly from: number
  readonly to: number
  readonly message: PaxosMessage
}

/** Runs an event and the completions that follow it, but not that of the leader's own accept, which is a part of `Commit`. */
const step = (before: MonitorState, event: PaxosEvent, sent: Sent[] = []): MonitorState => {
  const [paxos, effects] = stepPaxos(before.paxos, event, {
    log: paxosLog(before.store),
    options: PAXOS_OPTIONS,
  })
  let state = {
    ...before,
    paxos,
    areServicesActive: before.areServicesActive || paxos.mode === 'leader.active',
  }
  for (const effect of effects) {
    if (effect._tag === 'Send') sent.push({ ...effect, from: paxos.term.rank })
    if (effect._tag === 'Store') state = { ...state, store: state.store.apply(transactionOf(effect.ops)) }
    if ('then' in effect && effect.then !== undefined && effect.then._tag !== 'BeginWritten')
      state = step(state, { ...effect.then, now }, sent)
  }
  return state
}

const receive = (state: MonitorState, { from, message }: Omit<Sent, 'to'>, sent?: Sent[]): MonitorState =>
  step(state, messageEvent(rank(from), message, Buffer.alloc(0), now), sent)

const refreshed = (state: MonitorState): MonitorState =>
  run(run(state, refresh).state, endUnnecessarySync).state

const RECOVERY_OPS: readonly PaxosOp[] = [PAXOS_OP.COLLECT, PAXOS_OP.LAST, PAXOS_OP.COMMIT]

/** Runs the collect phase, in which the peon with the highest promise replies first. `members` begin with the leader. */
const collect = (members: readonly MonitorState[], term: number): readonly MonitorState[] => {
  const rankOf = ({ monmap, config }: MonitorState): ReturnType<typeof rank> =>
    rank(monmap.ranks.indexOf(config.name))
  const ranks = members.map(rankOf)
  const [leader, quorum] = [expectDefined(ranks[0], 'a leader'), ranks.toSorted((a, b) => a - b)]
  const sent: Sent[] = []
  const states = members.map((member, at) => {
    const state = knowing(member, at === 0 ? members : [])
    const fields = {
      epoch: epoch(term),
      rank: rankOf(state),
      leader,
      quorum,
      monCount: state.monmap.ranks.length,
    }
    const elected: MonitorState = {
      ...state,
      phase: at === 0 ? 'leader' : 'peon',
      areServicesActive: false,
      quorum: { ...NO_QUORUM, epoch: term, leader, ranks: quorum },
      admission: { ...state.admission, isAbstainingMember: abstains(state) },
    }
    return step(elected, { _tag: at === 0 ? 'LeaderInit' : 'PeonInit', term: fields, now }, sent)
  })
  const stateOf = (member: number): MonitorState =>
    expectDefined(states[ranks.indexOf(rank(member))], 'a member')
  sent.sort((a, b) => Number(stateOf(b.to).paxos.stored.acceptedPn - stateOf(a.to).paxos.stored.acceptedPn))
  for (const item of sent) {
    const { from, to, message } = item
    if (abandonReusedNumber(new Turn(stateOf(to), STAMP), indexOf(stateOf(from)), message))
      return collect(states, term)
    if (RECOVERY_OPS.includes(message.op)) states[ranks.indexOf(rank(to))] = receive(stateOf(to), item, sent)
  }
  return states.map(refreshed)
}

export const elect = (
  members: readonly MonitorState[],
  term: number,
): readonly MonitorState[] | undefined => {
  const leader = expectDefined(members[0], 'a leader')
  const canVote = (state: MonitorState): boolean =>
    state.monmap.epoch === leader.monmap.epoch &&
    state.monmap.mons.has(state.config.name) &&
    state.sync.requester === undefined &&
    members.every((other) => admits(state, other))
  const mayForm =
    members.length >= minQuorum(leader.monmap.ranks.length) &&
    members.every(canVote) &&
    hasEnoughIntact(
      knowing(leader, members),
      members.map(({ config }) => config.name),
    )
  return mayForm ? collect(members, term) : undefined
}

export const propose = (leader: MonitorState, monmap: MonMap): MonitorState =>
  step(leader, { _tag: 'Propose', value: valueOf(leader, monmap), now })

export const leads = (leader: MonitorState, member: MonitorState): boolean =>
  leader.phase === 'leader' && leader.quorum.epoch === member.quorum.epoch

/** A message of the leader, with the value of version `v` if it has one. */
const fromLeader = (
  { paxos: { term, stored }, store }: MonitorState,
  op: PaxosOp,
  v: bigint,
): Omit<Sent, 'to'> => {
  const value = store.get(PAXOS_PREFIX, String(v))
  const message = paxosMessage(term.epoch, op, now, {
    pn: stored.acceptedPn,
    lastCommitted: op === PAXOS_OP.COMMIT ? version(v) : stored.lastCommitted,
    values: new Map(value === undefined ? [] : [[version(v), value]]),
  })
  return { from: term.rank, message }
}

export const accept = memoized((leader, peon): readonly MonitorState[] | undefined => {
  const { accepted, lastCommitted } = leader.paxos.stored
  if (!leads(leader, peon) || accepted === undefined) return undefined
  const sent: Sent[] = []
  const next = receive(peon, fromLeader(leader, PAXOS_OP.BEGIN, lastCommitted + 1n), sent)
  return sent[0] && [receive(leader, sent[0]), next]
})

export const commit = memoized((leader): MonitorState | undefined => {
  const { term, stored } = leader.paxos
  const next = step(leader, {
    _tag: 'BeginWritten',
    epoch: term.epoch,
    version: version(stored.lastCommitted + 1n),
    now,
  })
  return next.paxos.stored.lastCommitted > stored.lastCommitted ? refreshed(next) : undefined
})

export const learnFromLeader = memoized((peon, leader) =>
  refreshed(receive(peon, fromLeader(leader, PAXOS_OP.COMMIT, peon.paxos.stored.lastCommitted + 1n))),
)

const inMode = (state: MonitorState, mode: PaxosState['mode']): MonitorState => ({
  ...state,
  paxos: { ...state.paxos, mode },
})

/**
 * The code ends an abstention as soon as Paxos is active; the specification may do so during the next proposal. So once the leader has
 * been active, the code decides as it would have before that proposal.
 */
export const endAbstention = memoized((member, leader): MonitorState | undefined => {
  if (!abstains(member) || !leads(leader, member)) return undefined
  const active = (): MonitorState =>
    member === leader
      ? inMode(member, 'leader.active')
      : receive(inMode(member, 'peon.recovering'), fromLeader(leader, PAXOS_OP.LEASE, 0n))
  const { state } = run(leader.areServicesActive ? active() : member, endAbstentionIfRecovered)
  return abstains(state) ? undefined : { ...state, paxos: member.paxos }
})
