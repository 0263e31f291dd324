/**
 * Decides which monitors take part in the next election, and which of them may lead. Each monitor that reaches a majority offers a
 * plan, and each monitor supports the best offer that it hears. The monitor with the best offer of all is heard by a majority, so that
 * offer, and no other, gets a majority's support. Only direct links are needed.
 *
 * Source: spec/MonPreVote.tla.
 */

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

/**
 * The plan that a monitor with `reach` offers: all monitors to which its links have the best grade at which they `canElect`. So a
 * monitor on probation is a member exactly if it is needed. Source: `Offer`.
 */
export const offerOf = (
  reach: readonly number[],
  reachOf: (rank: number) => readonly number[] | undefined,
  canElect: (members: readonly number[]) => boolean,
): Plan | null => {
  for (const grade of [GRADE.good, GRADE.recovering, GRADE.faulty]) {
    const members = [...reach.keys()].filter((rank) => gradeOf(reach, [rank]) >= grade)
    if (!canElect(members)) continue
    const barred = members.filter((member) => gradeOf(reachOf(member), members) < grade)
    return { members, barred, grade, isSettled: false }
  }
  return null
}

/** Prefers better links, then more members, then the current leader, then the lower rank. Source: `BestOffer`. */
export const bestOffer = (reports: Reports<Pick<Report, 'offer' | 'isLeader'>>): Plan | null =>
  reports
    .flatMap((report) => (report?.offer ? [{ offer: report.offer, isLeader: report.isLeader }] : []))
    .sort(
      (a, b) =>
        b.offer.grade - a.offer.grade ||
        b.offer.members.length - a.offer.members.length ||
        Number(b.isLeader) - Number(a.isLeader),
    )[0]?.offer ?? null

/** Source: `IsSupported`. */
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
