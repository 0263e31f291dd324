/** The network and the abstract election of spec/MonPreVote.tla, around the pre-vote of code.ts. */
import { rank as toRank } from '../../../src/base/brand.ts'
import { MAY_NOT_LEAD, prefers, type Scores } from '../../../src/election/scores.ts'
import { GRADE } from '../../../src/pre-vote/plan.ts'
import { accepts, barredOf, dueStep, isLeftOut, mayCall } from './code.ts'
import {
  heardBy,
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
  type Role,
  roleText,
  withMon,
} from './state.ts'

type Move = readonly [{ readonly action: string }, PreVoteWorld]

export const initialPreVoteWorld = (bounds: PreVoteBounds): PreVoteWorld => {
  const ranks = [...Array(bounds.size).keys()]
  const mons = ranks.map((rank): Mon => ({
    rank,
    link: ranks.map(() => GRADE.good),
    reach: ranks.map(() => GRADE.down),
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
  const goesOn = from.plan?.isSettled === true && !from.plan.members.includes(to.rank)
  return withMon(
    withMon(world, from, goesOn ? {} : PROBING),
    to,
    to.quorum.includes(from.rank) ? PROBING : {},
  )
}

const canStart = (world: PreVoteWorld, mon: Mon): boolean => {
  if (!isProbing(mon) || !mayCall(world, mon)) return false
  const { plan } = mon
  const heard = heardBy(world, mon)
  const outside = heard.filter((other) => !isInQuorum(other))
  const leadsPlan = ({ rank }: Mon): boolean =>
    plan?.isSettled === true && plan.members.includes(rank) && !plan.barred.includes(rank)
  return heard.some(
    (peer) =>
      peer !== mon &&
      !isLeftOut(mon, peer) &&
      (isInQuorum(peer) || isMajority(world, outside) || leadsPlan(peer)),
  )
}

const messageMoves = (world: PreVoteWorld): readonly Move[] =>
  world.mons.flatMap((mon) => {
    if (canStart(world, mon)) return [move('StartElection', withMon(world, mon, candidate(world, mon)))]
    return (isCandidate(mon) ? heardBy(world, mon) : [])
      .map((to) => afterProposal(world, mon, to))
      .filter(({ mons }) => mons.map(roleText).join() !== world.mons.map(roleText).join())
      .map((next) => move('ReceivePropose', next))
  })

const votersOf = (world: PreVoteWorld, mon: Mon): readonly Mon[] =>
  heardBy(world, mon).filter(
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

const withGrade = (world: PreVoteWorld, from: Mon, to: Mon, grade: number): PreVoteWorld =>
  withMon(world, from, { link: monAt(world, from.rank).link.with(to.rank, grade) })

/** One move for each assignment of grades to the links. */
const linkChanges = (action: string, world: PreVoteWorld): readonly Move[] => {
  let worlds: readonly PreVoteWorld[] = [{ ...world, changes: world.changes + 1 }]
  for (const a of world.mons)
    for (const b of world.mons.slice(0, a.rank))
      worlds = worlds.flatMap((each) =>
        world.bounds.grades.map((grade) => withGrade(withGrade(each, a, b, grade), b, a, grade)),
      )
  return worlds.map((next) => move(action, next))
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
    ...(isAtRest && changes < bounds.maxChanges ? linkChanges('ChangeLinks', world) : []),
    ...(changes === 0
      ? linkChanges('ColdStart', { ...world, mons: mons.map((mon) => ({ ...mon, ...PROBING })) })
      : []),
  ]
}
