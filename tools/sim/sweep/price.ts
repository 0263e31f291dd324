/** The cells in which our monitors are known to be worse than the control. docs/guarantees.md has the same table. */
import type { Cell, Kind } from './cell.ts'
import type { Experience } from './waits.ts'

interface Price {
  readonly kinds: readonly Kind[]
  readonly from: number
  readonly to: number
  /** For faults that repeat. */
  readonly gapMax?: number
  /** The longest wait that the cause explains, in seconds. */
  readonly longestMax: (value: number) => number
}

const PRICES: readonly Price[] = [
  // The return of the slow monitor takes an election and a recovery, whose steps each wait for it.
  { kinds: ['fsync'], from: 1.2, to: 4.5, longestMax: (seconds) => 2 + 10 * seconds },
  { kinds: ['round trip'], from: 1.2, to: 7, longestMax: (seconds) => 2 + 10 * seconds },
  // A monitor is a candidate whenever one of its heartbeats gets through.
  { kinds: ['loss'], from: 50, to: 70, longestMax: () => 60 },
  // The monitor stays a member, and its heartbeats make TCP back off from the beginning of each outage.
  { kinds: ['outage', 'link'], from: 1.2, to: 4.5, gapMax: 3, longestMax: () => 20 },
  // Likewise: TCP retransmits after 0.2, 0.6 and 1.4 s, so the first packet of an outage of 0.7 s arrives after more than a second.
  { kinds: ['outage', 'link'], from: 0.7, to: 0.7, gapMax: 3, longestMax: () => 2 },
  // The monitor joins in each gap, so each outage costs a failover.
  { kinds: ['outage', 'link'], from: 7, to: 12, gapMax: 3, longestMax: () => 3 },
]

/** While elections repeat, a manager gets 45 s of quorum to find a monitor, and each election loses some of that time. */
export const MANAGER_SECONDS = 55

export const isKnownPrice = ({ kind, value, victim, gap = 0 }: Cell, { whole }: Experience): boolean =>
  victim !== 'all' &&
  PRICES.some(
    ({ kinds, from, to, gapMax = 0, longestMax }) =>
      kinds.includes(kind) &&
      value >= from &&
      value <= to &&
      gap <= gapMax &&
      whole.longest <= longestMax(value),
  )
