/** The network and the abstract election of spec/MonPreVote.tla, around the pre-vote of code.ts. */
import { rank as toRank } from '#base/brand.ts'
import { MAY_NOT_LEAD, prefers, type Scores } from '#consensus/election/scores.ts'
import { excludes } from '#consensus/pre-vote/plan.ts'
import { accepts, barredOf, dueStep, mayCall } from './code.ts'
import {
  hears,
  isElecting,
  isInQuorum,
  isMajority,
  isProbing,
  type Mon,
  monAt,
  partnersOf,
  type PreVoteBounds,
  type PreVoteWorld,
  PROBING,
  reachedBy,
  type Role,
  roleText,
  withMon,
} from './state.ts'

type Move = readonly [{ readonly action: string }, PreVoteWorld]

export const initialPreVoteWorld = (bounds: PreVoteBounds): PreVoteWorld => {
  const ranks = [...Array(bounds.size).keys()]
  const mons = ranks.map((rank): Mon => ({
    rank,
    link: ranks,
    isHung: false,
    reach: [],
    offer: null,
    plan: null,
    mode: 'open',
    leader: ranks.findIndex((other) => !bounds.disallowed.includes(other)),
    quorum: ranks,
    barred: [],
    due: 'none',
  }))
  return { bounds, mons, changes: 0 }
}

const move = (action: string, world: PreVoteWorld): Move => [
  { action },
  { ...world, mons: world.mons.map((mon) => ({ ...mon, due: dueStep(world, mon)[0] })) },
]

const isCandidate = (mon: Mon): boolean => mon.leader === mon.rank && !isInQuorum(mon)
const candidate = (world: PreVoteWorld, mon: Mon): Role => ({
  leader: mon.rank,
  quorum: [],
  barred: barredOf(world, mon),
})

const vote = (world: PreVoteWorld, mon: Mon, from: Mon): Role => {
  const role = isInQuorum(mon) ? candidate(world, mon) : mon
  const scoresOf = ({ barred }: Role): Scores =>
    world.mons.map(({ rank }) => (barred.includes(rank) ? MAY_NOT_LEAD : 0))
  const isPreferred =
    role.barred.includes(role.leader) ||
    prefers(scoresOf(role), scoresOf(from), toRank(from.rank), toRank(role.leader))
  return isPreferred && !role.barred.includes(from.rank) ? { ...role, leader: from.rank } : role
}

const afterProposal = (world: PreVoteWorld, from: Mon, to: Mon): PreVoteWorld => {
  if (from === to || isProbing(to)) return world
  if (accepts(to, from)) return withMon(world, to, vote(world, to, from))
  const goesOn = excludes(from.plan, to.rank)
  return withMon(
    withMon(world, from, goesOn ? {} : PROBING),
    to,
    to.quorum.includes(from.rank) ? PROBING : {},
  )
}

const canStart = (world: PreVoteWorld, mon: Mon): boolean => {
  if (!isProbing(mon) || !mayCall(world, mon)) return false
  const { plan } = mon
  const reached = reachedBy(world, mon)
  const outside = reached.filter((other) => !isInQuorum(other))
  const leadsPlan = ({ rank }: Mon): boolean =>
    plan?.isSettled === true && plan.members.includes(rank) && !plan.barred.includes(rank)
  return reached.some(
    (peer) =>
      peer !== mon &&
      !excludes(plan, peer.rank) &&
      (isInQuorum(peer) || isMajority(world, outside) || leadsPlan(peer)),
  )
}

const messageMoves = (world: PreVoteWorld): readonly Move[] =>
  world.mons.flatMap((mon) => {
    if (canStart(world, mon)) return [move('StartElection', withMon(world, mon, candidate(world, mon)))]
    return (isCandidate(mon) ? reachedBy(world, mon) : [])
      .map((to) => afterProposal(world, mon, to))
      .filter(({ mons }) => mons.map(roleText).join() !== world.mons.map(roleText).join())
      .map((next) => move('ReceivePropose', next))
  })

const votersOf = (world: PreVoteWorld, mon: Mon): readonly Mon[] =>
  reachedBy(world, mon).filter(
    (other) => other === mon || (isElecting(other) && other.leader === mon.rank && accepts(mon, other)),
  )

const canWin = (world: PreVoteWorld, mon: Mon): boolean =>
  isCandidate(mon) && isMajority(world, votersOf(world, mon))

const victories = (world: PreVoteWorld, isQuiet: boolean): readonly Move[] =>
  world.mons.flatMap((mon) => {
    const voters = votersOf(world, mon)
    if (!canWin(world, mon) || (!isQuiet && voters.length < world.mons.length)) return []
    const role = { leader: mon.rank, quorum: voters.map(({ rank }) => rank), barred: [] }
    const next = voters.reduce((changed, voter) => withMon(changed, voter, role), world)
    return [move('Elect', next)]
  })

const hasLostQuorum = (world: PreVoteWorld, mon: Mon): boolean =>
  isInQuorum(mon) &&
  partnersOf(world, mon).some((other) => !hears(mon, other) || roleText(other) !== roleText(mon))

const timeouts = (world: PreVoteWorld): readonly Move[] =>
  world.mons.flatMap((mon) => {
    if (hasLostQuorum(world, mon)) return [move('LeaseTimeout', withMon(world, mon, PROBING))]
    const role = candidate(world, mon)
    return isElecting(mon) && roleText(mon) !== roleText(role) && !canWin(world, monAt(world, mon.leader))
      ? [move('ElectionTimeout', withMon(world, mon, role))]
      : []
  })

const subsetsOf = <A>(items: readonly A[]): readonly (readonly A[])[] =>
  items.reduce<readonly (readonly A[])[]>((sets, item) => sets.flatMap((set) => [set, [...set, item]]), [[]])

/** One move for each set of cut links and hung disks. */
const faultChanges = (action: string, { mons, bounds, changes }: PreVoteWorld): readonly Move[] => {
  const ranks = [...mons.keys()]
  const pairs = ranks.flatMap((a) => ranks.slice(0, a).map((b) => [a, b]))
  return subsetsOf(bounds.faults.includes('link') ? pairs : []).flatMap((cut) =>
    subsetsOf(bounds.faults.includes('disk') ? ranks : []).map((hung) => {
      const isUp = (a: number, b: number): boolean =>
        a === b || !cut.some((pair) => pair.includes(a) && pair.includes(b))
      const changed = mons.map((mon) => ({
        ...mon,
        link: ranks.filter((rank) => isUp(mon.rank, rank)),
        isHung: hung.includes(mon.rank),
      }))
      return move(action, { bounds, mons: changed, changes: changes + 1 })
    }),
  )
}

export const preVoteSuccessors = (world: PreVoteWorld): readonly Move[] => {
  const { mons, bounds, changes } = world
  const dueExcept = (...actions: readonly string[]): readonly Mon[] =>
    mons.filter(({ due }) => due !== 'none' && !actions.includes(due))
  const dueMove = (mon: Mon): Move => move(mon.due, withMon(world, mon, dueStep(world, mon)[1]))
  const acting = dueExcept('Report', 'Settle')
  if (acting.length > 0) return acting.map(dueMove)
  const reports = dueExcept().map(dueMove)
  const areCurrent = dueExcept('Settle').length === 0
  if (!areCurrent && !bounds.overlap) return reports
  const messages = messageMoves(world)
  const isQuiet = areCurrent && messages.length === 0
  const moves = [...reports, ...messages, ...victories(world, isQuiet)]
  const isAtRest = moves.length === 0 && !mons.some((mon) => hasLostQuorum(world, mon))
  return [
    ...moves,
    ...(isQuiet ? timeouts(world) : []),
    ...(isAtRest && changes < bounds.maxChanges ? faultChanges('ChangeFaults', world) : []),
    ...(changes === 0
      ? faultChanges('ColdStart', { ...world, mons: mons.map((mon) => ({ ...mon, ...PROBING })) })
      : []),
  ]
}
