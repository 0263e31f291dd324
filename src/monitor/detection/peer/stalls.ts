/** Combines the stalls in all reports, to find the monitor or link that has caused them. */
import type { LinkReport } from '#ceph/codec/type/heartbeat.ts'
import { allowsVote, type RecentStalls, timeoutMs } from '#consensus/detector/stall.ts'
import type { Reports } from '#consensus/pre-vote/plan.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Stall } from '#service/health/stall.ts'
import { clockOf } from './access.ts'
import { reportsOf } from './support.ts'

const NO_STALLS: RecentStalls = { longestMs: 0, isRepeated: false }

/** What `from` has seen of `to`, or of its own disk. */
const seenBy = (reports: Reports<LinkReport>, from: number, to: number): RecentStalls =>
  reports[from]?.stalls[to] ?? NO_STALLS

/**
 * The stalls of a monitor's process or network, which all of its peers have seen. One report does not show them, because the link may be
 * the cause.
 */
export const seenByAll = (reports: Reports<LinkReport>, rank: number): RecentStalls =>
  reports
    .flatMap((report, from) => (report === undefined || from === rank ? [] : [seenBy(reports, from, rank)]))
    .sort((a, b) => a.longestMs - b.longestMs)[0] ?? NO_STALLS

/** Whether a recent stall of `rank` has lengthened its timeout. */
export const hasStalled = (state: MonitorState, rank: number): boolean => {
  const [reports, clock] = [reportsOf(state), clockOf(state, 0)]
  return [seenBy(reports, rank, rank), seenByAll(reports, rank)].some(
    ({ longestMs }) => longestMs > 0 && allowsVote(clock, longestMs),
  )
}

/** The recent stalls of the monitors that this one hears, and of the links between those that have none of their own. */
export const stallsOf = (state: MonitorState): readonly Stall[] => {
  const { monmap, peers } = state
  const reports = reportsOf(state)
  const heard = [...monmap.ranks.entries()].filter(([rank]) => reports[rank] !== undefined)
  const steady = heard.filter(([rank]) => seenByAll(reports, rank).longestMs === 0)
  const timeoutAfter = (...stalls: readonly RecentStalls[]): number =>
    timeoutMs(
      clockOf(state, 0),
      peers.pace,
      peers.pace.silenceMsMin,
      stalls.map(({ longestMs }) => longestMs),
    )
  const ofMonitors = heard.flatMap(([rank, name]): readonly Stall[] => {
    const [disk, silence] = [seenBy(reports, rank, rank), seenByAll(reports, rank)]
    const monitor = { name, timeoutMs: timeoutAfter(disk, silence) }
    return [
      { ...monitor, cause: 'disk', ...disk },
      { ...monitor, cause: 'silence', ...silence },
    ]
  })
  const ofLinks = steady.flatMap(([a, name], at) =>
    steady.slice(at + 1).map(([b, peer]): Stall => {
      const [there, back] = [seenBy(reports, a, b), seenBy(reports, b, a)]
      const link = there.longestMs >= back.longestMs ? there : back
      return { name, peer, cause: 'link', ...link, timeoutMs: timeoutAfter(link) }
    }),
  )
  return [...ofMonitors, ...ofLinks].filter(({ longestMs }) => longestMs > 0)
}

export const hungDisksOf = (state: MonitorState): readonly string[] => {
  const reports = reportsOf(state)
  return state.monmap.ranks.filter((_, rank) => reports[rank]?.diskHangs === true)
}
