/** The variables of spec/MonPreVote.tla, and their canonical text. */
import { expectDefined } from '#base/assert.ts'
import {
  asBool,
  asInt,
  asItems,
  asRecord,
  asString,
  byRank,
  type TlaValue,
} from '#conformance/tlc/tla-value.ts'
import type { PreVoteMode } from '#consensus/pre-vote/machine.ts'
import { type Plan, type Report, type Sites } from '#consensus/pre-vote/plan.ts'
import { specTextOf } from '../spec-text.ts'

export interface PreVoteBounds {
  readonly size: number
  readonly disallowed: readonly number[]
  readonly sites: Sites
  /** `link` and `disk`. */
  readonly faults: readonly string[]
  readonly maxChanges: number
  readonly overlap: boolean
}

/** A monitor's part in the election: `mon[m]`. */
export interface Role {
  readonly leader: number
  readonly quorum: readonly number[]
  readonly barred: readonly number[]
}

export type OwnReport = Omit<Report, 'isLeader'>

export interface Mon<Mode = PreVoteMode> extends Role, OwnReport {
  readonly rank: number
  readonly link: readonly number[]
  readonly isHung: boolean
  readonly mode: Mode
  readonly due: string
}

export interface PreVoteWorld {
  readonly bounds: PreVoteBounds
  readonly mons: readonly Mon[]
  readonly changes: number
}

export const PROBING: Role = { leader: -1, quorum: [], barred: [] }

export const isProbing = ({ leader }: Role): boolean => leader === PROBING.leader
export const isInQuorum = ({ quorum }: Role): boolean => quorum.length > 0
export const isElecting = (mon: Role): boolean => !isProbing(mon) && !isInQuorum(mon)
export const isLeader = (mon: Mon): boolean => mon.leader === mon.rank && isInQuorum(mon)
export const hears = ({ link }: Mon, { rank }: Mon): boolean => link.includes(rank)
export const isMajority = ({ mons }: PreVoteWorld, { length }: readonly unknown[]): boolean =>
  2 * length > mons.length

export const monAt = ({ mons }: PreVoteWorld, rank: number): Mon => expectDefined(mons[rank], `rank ${rank}`)
export const heardBy = ({ mons }: PreVoteWorld, mon: Mon): readonly Mon[] =>
  mons.filter((other) => hears(mon, other))
export const reachedBy = (world: PreVoteWorld, mon: Mon): readonly Mon[] =>
  mon.isHung ? [] : heardBy(world, mon).filter(({ isHung }) => !isHung)
export const partnersOf = (world: PreVoteWorld, mon: Mon): readonly Mon[] =>
  (isLeader(mon) ? mon.quorum : [mon.leader]).map((rank) => monAt(world, rank))

export const withMon = (world: PreVoteWorld, { rank }: Mon, change: Partial<Mon>): PreVoteWorld => ({
  ...world,
  mons: world.mons.with(rank, { ...monAt(world, rank), ...change }),
})

const planText = (plan: Plan | null): string =>
  plan === null ? '-' : `{${plan.members.join()}}-{${plan.barred.join()}}${plan.isSettled ? ',settled' : ''}`

export const reportText = ({ reach, offer, plan }: OwnReport): string =>
  `{${reach.join()}} ${planText(offer)} ${planText(plan)}`
export const roleText = ({ leader, quorum, barred }: Role): string =>
  `${leader} {${quorum.join()}} {${barred.join()}}`

export const preVoteText = ({
  mons,
  changes,
}: {
  readonly mons: readonly Mon<string>[]
  readonly changes: number
}): string =>
  [
    ...mons.map(
      (mon) =>
        `${mon.mode} links ${mon.link.join()}${mon.isHung ? ' hung' : ''} ${reportText(mon)} ${roleText(mon)} ${mon.due}`,
    ),
    `changes ${changes}`,
  ].join('\n')

const asInts = (set: TlaValue | undefined): readonly number[] =>
  asItems(set)
    .map(asInt)
    .sort((a, b) => a - b)

const asPlan = (value: TlaValue | undefined): Plan | null => {
  const fields = asRecord(value)
  const [members, barred] = [asInts(fields.get('members')), asInts(fields.get('barred'))]
  const isSettled = asBool(fields.get('isSettled'))
  return members.length + barred.length === 0 && !isSettled ? null : { members, barred, isSettled }
}

export const preVoteSpecText = specTextOf({}, (state): string =>
  preVoteText({
    changes: asInt(state.get('changes')),
    mons: byRank(state.get('link')).map((link, rank) => {
      const own = (variable: string): TlaValue | undefined => byRank(state.get(variable))[rank]
      const [report, role] = [asRecord(own('report')), asRecord(own('mon'))]
      return {
        rank,
        link: asInts(link),
        isHung: asInts(state.get('hung')).includes(rank),
        mode: asString(own('mode')),
        due: asString(own('due')),
        reach: asInts(report.get('reach')),
        offer: asPlan(report.get('offer')),
        plan: asPlan(report.get('plan')),
        leader: asInt(role.get('leader')),
        quorum: asInts(role.get('quorum')),
        barred: asInts(role.get('barred')),
      }
    }),
  }),
)
