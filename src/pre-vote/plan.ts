/**
 * Decides which monitors take part in the next election, and which of them may lead. Each monitor that reaches a majority offers a
 * plan, and each monitor supports the best offer that it hears. The monitor with the best offer of all is heard by a majority, so that
 * offer, and no other, gets a majority's support. Only direct links are needed.
 *
 * Source: spec/MonPreVote.tla.
 */
import { invariant } from '../base/assert.ts'

/** The quality of a link, or of a monitor, whose grade caps that of its links. `faulty` and `recovering` are both on probation. */
export const GRADE = { down: 0, faulty: 1, recovering: 2, good: 3 } as const

export interface Plan {
  /** The ranks that take part in the election, ascending. */
  readonly members: readonly number[]
  /** The members that may not lead, because they do not reach all other members. */
  readonly barred: readonly number[]
  /** The worst grade of a link from the offering monitor to a member. */
  readonly grade: number
  /** Whether a majority supports the plan, and has done so for long enough that all reports are current. */
  readonly isSettled: boolean
}

/** What a monitor tells its peers. */
export interface Report {
  /** By rank, the grade of each link: the worse of the grades at its two ends. At the monitor's own rank, its own grade. */
  readonly reach: readonly number[]
  readonly offer: Plan | null
  /** The best offer that the monitor has heard. */
  readonly plan: Plan | null
  readonly isLeader: boolean
}

/** The reports that one monitor has, by rank: its own, and those of the peers to which it has a link. */
export type Reports<R = Report> = readonly (R | undefined)[]

export const isSamePlan = (a: Plan | null, b: Plan | null): boolean =>
  a?.members.join() === b?.members.join() && a?.barred.join() === b?.barred.join()

/** The worst grade of the links in `reach` to `ranks`. */
export const gradeOf = (reach: readonly number[] | undefined, ranks: readonly number[]): number =>
  Math.min(...ranks.map((rank) => reach?.[rank] ?? GRADE.down))

/** Sets of ranks, of each of which a plan should have one. An example is the monitors of a site, whose OSDs may use no others. */
export type Groups = readonly (readonly number[])[]

/** How many of `groups` have one of `members`. Source: `SitesOf`. */
const countServed = (groups: Groups, members: readonly number[]): number =>
  groups.filter((group) => group.some((rank) => members.includes(rank))).length

/**
 * The plan that a monitor with `reach` offers: all monitors to which its links have the best grade at which they `canElect`, and include
 * one of each group that it reaches at all. So monitors on probation are members only if one of them is needed. Source: `Offer`.
 */
export const offerOf = (
  reach: readonly number[],
  reachOf: (rank: number) => readonly number[] | undefined,
  canElect: (members: readonly number[]) => boolean,
  groups: Groups,
): Plan | null => {
  const reachedWith = (grade: number): readonly number[] =>
    [...reach.keys()].filter((rank) => gradeOf(reach, [rank]) >= grade)
  const reachableCount = countServed(groups, reachedWith(GRADE.faulty))
  for (const grade of [GRADE.good, GRADE.recovering, GRADE.faulty]) {
    const members = reachedWith(grade)
    if (!canElect(members) || countServed(groups, members) < reachableCount) continue
    invariant(2 * members.length > reach.length, 'an offer has no majority')
    const barred = members.filter((member) => gradeOf(reachOf(member), members) < grade)
    return { members, barred, grade, isSettled: false }
  }
  return null
}

/** Prefers more sites, then better links, then more members, then the current leader, then the lower rank. Source: `BestOffer`. */
export const bestOffer = (reports: Reports<Pick<Report, 'offer' | 'isLeader'>>, sites: Groups): Plan | null =>
  reports
    .flatMap((report) => (report?.offer ? [{ offer: report.offer, isLeader: report.isLeader }] : []))
    .sort(
      (a, b) =>
        countServed(sites, b.offer.members) - countServed(sites, a.offer.members) ||
        b.offer.grade - a.offer.grade ||
        b.offer.members.length - a.offer.members.length ||
        Number(b.isLeader) - Number(a.isLeader),
    )[0]?.offer ?? null

/** Whether a majority of the monmap has chosen `offer` as its plan. Source: `IsSupported`. */
export const isSupported = (reports: Reports<Pick<Report, 'plan'>>, offer: Plan): boolean =>
  2 * offer.members.filter((member) => isSamePlan(reports[member]?.plan ?? null, offer)).length >
  reports.length

/**
 * Whether a monitor outside the quorum may call an election, because it would join. The usual case, in which all members reach each
 * other and nobody is displaced, does not wait for the plan to settle. Source: `MayJoin`.
 */
export const mayJoin = (plan: Plan | null, rank: number, quorum: readonly number[]): boolean =>
  plan !== null &&
  plan.members.includes(rank) &&
  (plan.isSettled || (plan.barred.length === 0 && quorum.every((member) => plan.members.includes(member))))

/** Whether a quorum whose worst link has `quorumGrade` should end, because a better majority exists. Source: `IsBetter`. */
export const isBetter = (plan: Plan, quorumGrade: number): boolean =>
  plan.isSettled && quorumGrade <= GRADE.faulty && plan.grade > quorumGrade
