/**
 * Decides which monitors take part in the next election, and which of them may lead. Each monitor that reaches a majority offers a
 * plan, and each monitor supports the best offer that it hears. The monitor with the best offer of all is heard by a majority, so that
 * offer, and no other, gets a majority's support. Only direct links are needed.
 *
 * Source: spec/MonPreVote.tla.
 */

export interface Plan {
  /** The ranks that take part in the election, ascending. */
  readonly members: readonly number[]
  /** The members that may not lead, because they do not reach all other members. */
  readonly barred: readonly number[]
  /** Whether a majority supports the plan, and has done so for long enough that all reports are current. */
  readonly isSettled: boolean
}

/** What a monitor tells its peers. */
export interface Report {
  /** The ranks with which the monitor can hold an election, ascending and with its own. It is empty if the monitor cannot vote. */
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

const includesAll = (set: readonly number[] | undefined, ranks: readonly number[]): boolean =>
  ranks.every((rank) => set?.includes(rank) === true)

/** The plan of a monitor that may lead, and whose `reach` can form a quorum. Source: `Offer`. */
export const offerOf = (reach: readonly number[], reports: Reports<Pick<Report, 'reach'>>): Plan => ({
  members: reach,
  barred: reach.filter((member) => !includesAll(reports[member]?.reach, reach)),
  isSettled: false,
})

/** In stretch mode, the ranks at each site with OSDs, which use no other monitors. */
export type Sites = readonly (readonly number[])[]

/** How many of `sites` have a member of the plan. Source: `SitesOf`. */
const countServed = (sites: Sites, { members }: Plan): number =>
  sites.filter((site) => site.some((rank) => members.includes(rank))).length

/** Prefers more sites, then more members, then the current leader, then the lower rank. Source: `BestOffer`. */
export const bestOffer = (reports: Reports<Pick<Report, 'offer' | 'isLeader'>>, sites: Sites): Plan | null =>
  reports
    .flatMap((report) => (report?.offer ? [{ offer: report.offer, isLeader: report.isLeader }] : []))
    .sort(
      (a, b) =>
        countServed(sites, b.offer) - countServed(sites, a.offer) ||
        b.offer.members.length - a.offer.members.length ||
        Number(b.isLeader) - Number(a.isLeader),
    )[0]?.offer ?? null

/** Whether a majority of the monmap has chosen `offer` as its plan. Source: `IsSupported`. */
export const isSupported = (reports: Reports<Pick<Report, 'plan'>>, offer: Plan): boolean =>
  2 * offer.members.filter((member) => isSamePlan(reports[member]?.plan ?? null, offer)).length >
  reports.length

/** Whether elections go on without `rank`. Source: `IsLeftOut`. */
export const excludes = (plan: Plan | null | undefined, rank: number): boolean =>
  plan?.isSettled === true && !plan.members.includes(rank)

/**
 * Whether a monitor outside the quorum may call an election, because it would join. The usual case, in which all members reach each
 * other and nobody is displaced, does not wait for the plan to settle. Source: `MayJoin`.
 */
export const mayJoin = (plan: Plan | null, rank: number, quorum: readonly number[]): boolean =>
  plan !== null &&
  plan.members.includes(rank) &&
  (plan.isSettled || (plan.barred.length === 0 && includesAll(plan.members, quorum)))

/** Whether a settled plan replaces a quorum, because its leader does not reach all members. Source: `QuorumEnds`. */
export const replaces = (
  plan: Plan,
  { leader, ranks }: { readonly leader: number; readonly ranks: readonly number[] },
  leaderReach: readonly number[] | undefined,
): boolean =>
  !includesAll(leaderReach, ranks) && (!includesAll(plan.members, ranks) || plan.barred.includes(leader))
