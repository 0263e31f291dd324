/**
 * The pre-vote's actions and guards in spec/MonPreVote.tla, computed by the production functions of src/pre-vote. What connects those
 * functions here is a model of src/monitor/detection/peer and heartbeat, which do not run.
 */
import { reviewMode } from '../../../src/pre-vote/machine.ts'
import {
  bestOffer,
  GRADE,
  gradeOf,
  isBetter,
  isSamePlan,
  isSupported,
  mayJoin,
  offerOf,
  type Plan,
  type Reports,
} from '../../../src/pre-vote/plan.ts'
import {
  heardBy,
  hears,
  isElecting,
  isInQuorum,
  isLeader,
  isMajority,
  type Mon,
  monAt,
  type OwnReport,
  partnersOf,
  type PreVoteWorld,
  PROBING,
  reportText,
} from './state.ts'

const reportsOf = ({ mons }: PreVoteWorld, mon: Mon): Reports =>
  mons
    .with(mon.rank, mon)
    .map((other) => (hears(mon, other) ? { ...other, isLeader: isLeader(other) } : undefined))

const reportWith = (world: PreVoteWorld, mon: Mon, offer: Plan | null): OwnReport => ({
  reach: mon.link,
  offer,
  plan: bestOffer(reportsOf(world, { ...mon, offer }), world.bounds.sites),
})

const nextReport = (world: PreVoteWorld, mon: Mon): OwnReport => {
  const offer = offerOf(
    mon.link,
    (rank) => (rank === mon.rank ? mon.link : monAt(world, rank).reach),
    (members) => !world.bounds.disallowed.includes(mon.rank) && isMajority(world, members),
    world.bounds.sites,
  )
  const report = reportWith(world, mon, offer)
  const staysSettled =
    offer !== null &&
    mon.offer?.isSettled === true &&
    isSamePlan(offer, mon.offer) &&
    isSupported(reportsOf(world, { ...mon, ...report }), offer)
  return staysSettled ? reportWith(world, mon, { ...offer, isSettled: true }) : report
}

export const barredOf = ({ mons, bounds }: PreVoteWorld, { plan }: Mon): readonly number[] =>
  [...mons.keys()].filter(
    (rank) => bounds.disallowed.includes(rank) || (plan?.isSettled === true && plan.barred.includes(rank)),
  )

export const isLeftOut = ({ plan, link }: Mon, { rank }: Mon): boolean =>
  plan !== null &&
  !plan.members.includes(rank) &&
  (plan.isSettled || (plan.grade > GRADE.faulty && gradeOf(link, [rank]) < GRADE.good))

export const accepts = (mon: Mon, from: Mon): boolean =>
  isInQuorum(mon) && !mon.quorum.includes(from.rank)
    ? mon.plan === null || mayJoin(mon.plan, from.rank, mon.quorum)
    : !isLeftOut(mon, from)

export const mayCall = (world: PreVoteWorld, mon: Mon): boolean => {
  if (mon.mode === 'withdrawn') return false
  const heard = heardBy(world, mon)
  const quorum = heard.find((other) => isInQuorum(other) && !other.quorum.includes(mon.rank))?.quorum
  const members = heard.filter(({ rank }) => mon.plan?.members.includes(rank) === true)
  return (
    quorum === undefined ||
    [mon, ...members].every(({ plan }) => isSamePlan(plan, mon.plan) && mayJoin(plan, mon.rank, quorum))
  )
}

const quorumEnds = (world: PreVoteWorld, mon: Mon, plan: Plan): boolean => {
  if (partnersOf(world, mon).some((other) => hears(mon, other) && other.mode === 'withdrawn')) return true
  const reach = reportsOf(world, mon)[mon.leader]?.reach
  const isKnown = reach?.[mon.leader] !== GRADE.down
  const keepsMembers = mon.quorum.every((rank) => plan.members.includes(rank))
  const differs = !keepsMembers || plan.barred.includes(mon.leader)
  if (isKnown && differs && isBetter(plan, gradeOf(reach, mon.quorum))) return true
  const hasPreferred = mon.quorum.some((rank) => rank < mon.rank && !barredOf(world, mon).includes(rank))
  return isLeader(mon) && plan.grade === GRADE.good && keepsMembers && hasPreferred
}

const electionEnds = (world: PreVoteWorld, mon: Mon, plan: Plan): boolean =>
  mon.barred.join() !== barredOf(world, mon).join() || !plan.members.includes(mon.leader)

/** A monitor's next action of the pre-vote, and what that action changes. Source: `Due`. */
export const dueStep = (world: PreVoteWorld, mon: Mon): readonly [action: string, Partial<Mon>] => {
  const report = nextReport(world, mon)
  if (reportText(report) !== reportText(mon)) return ['Report', report]
  const reports = reportsOf(world, mon)
  const [action, mode] = reviewMode(mon.mode, { rank: mon.rank, reports, isInQuorum: isInQuorum(mon) }) ?? []
  if (action !== undefined && mode !== undefined)
    return [action, { mode, ...(mode === 'withdrawn' && PROBING) }]
  const { offer, plan } = mon
  if (plan?.isSettled === true) {
    if (isInQuorum(mon) && quorumEnds(world, mon, plan)) return ['CheckQuorum', PROBING]
    if (isElecting(mon) && electionEnds(world, mon, plan)) return ['Reelect', PROBING]
  }
  const hasMeasured = (rank: number): boolean =>
    monAt(world, rank).reach.join() === monAt(world, rank).link.join()
  return offer?.isSettled === false && isSupported(reports, offer) && offer.members.every(hasMeasured)
    ? ['Settle', reportWith(world, mon, { ...offer, isSettled: true })]
    : ['none', {}]
}
