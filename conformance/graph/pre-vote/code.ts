/**
 * The pre-vote's actions and guards in spec/MonPreVote.tla, computed by the production functions of src/consensus/pre-vote. What connects those
 * functions here is a model of src/monitor/detection/peer and heartbeat, which do not run.
 */
import { reviewMode } from '#consensus/pre-vote/machine.ts'
import {
  bestOffer,
  excludes,
  isSamePlan,
  isSupported,
  mayJoin,
  offerOf,
  type Plan,
  replaces,
  type Reports,
} from '#consensus/pre-vote/plan.ts'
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
  reachedBy,
  reportText,
} from './state.ts'

const reportsOf = ({ mons }: PreVoteWorld, mon: Mon): Reports =>
  mons
    .with(mon.rank, mon)
    .map((other) => (hears(mon, other) ? { ...other, isLeader: isLeader(other) } : undefined))

const reachOf = (world: PreVoteWorld, mon: Mon): readonly number[] =>
  reachedBy(world, mon).map(({ rank }) => rank)

const reportWith = (world: PreVoteWorld, mon: Mon, offer: Plan | null): OwnReport => ({
  reach: reachOf(world, mon),
  offer,
  plan: bestOffer(reportsOf(world, { ...mon, offer }), world.bounds.sites),
})

const nextReport = (world: PreVoteWorld, mon: Mon): OwnReport => {
  const reach = reachOf(world, mon)
  const mayOffer = !world.bounds.disallowed.includes(mon.rank) && isMajority(world, reach)
  const offer = mayOffer ? offerOf(reach, reportsOf(world, { ...mon, reach })) : null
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

export const accepts = (mon: Mon, from: Mon): boolean =>
  isInQuorum(mon) && !mon.quorum.includes(from.rank)
    ? mon.plan === null || mayJoin(mon.plan, from.rank, mon.quorum)
    : !excludes(mon.plan, from.rank)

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
  const report = reportsOf(world, mon)[mon.leader]
  const isKnown = report === undefined || report.reach.length > 0 || report.plan !== null
  if (isKnown && replaces(plan, { leader: mon.leader, ranks: mon.quorum }, report?.reach)) return true
  const keepsMembers = mon.quorum.every((rank) => plan.members.includes(rank))
  const hasPreferred = mon.quorum.some((rank) => rank < mon.rank && !barredOf(world, mon).includes(rank))
  return isLeader(mon) && keepsMembers && hasPreferred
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
    monAt(world, rank).reach.join() === reachOf(world, monAt(world, rank)).join()
  return offer?.isSettled === false && isSupported(reports, offer) && offer.members.every(hasMeasured)
    ? ['Settle', reportWith(world, mon, { ...offer, isSettled: true })]
    : ['none', {}]
}
