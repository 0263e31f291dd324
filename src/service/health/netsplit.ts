/**
 * MON_NETSPLIT: some members of the quorum cannot reach each other. This can be detected only with the
 * connectivity election strategy.
 *
 * Source: ceph src/mon/HealthMonitor.cc HealthMonitor::check_netsplit; recorded from 20.2.4.
 */
import { byBytes } from '#base/ordered.ts'
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import { ELECTION_STRATEGY } from '#ceph/map/mon-map/mon-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { Context } from '../contract.ts'

/** Maps `RANK-RANK` (lower rank first) to the time when the two monitors were first seen disconnected, on the `steadyMs` clock. */
export type Netsplits = ReadonlyMap<string, number>

type Pair = readonly [lower: number, higher: number]
const keyOf = (pair: Pair): string => pair.join('-')

const MONITORS_MIN = 3

/** Returns the pairs that are currently disconnected; `before` itself if the pairs have not changed. */
export const updateNetsplits = (context: Context, before: Netsplits): Netsplits => {
  const netsplits = new Map(
    disconnectedPairs(context).map((pair) => [keyOf(pair), before.get(keyOf(pair)) ?? context.steadyMs]),
  )
  return netsplits.size === before.size && [...netsplits.keys()].every((key) => before.has(key))
    ? before
    : netsplits
}

const disconnectedPairs = ({ connections, monmap, quorum, release }: Context): readonly Pair[] => {
  const { ranks, strategy } = monmap
  const isCheckEnabled = release >= SINCE.netsplitCheck && strategy === ELECTION_STRATEGY.connectivity
  if (!isCheckEnabled || ranks.length < MONITORS_MIN) return []
  const isDisconnected = (from: number, to: number): boolean =>
    connections.reports.get(from)?.current.get(to) === false
  // A monitor that is down is reported as MON_DOWN instead.
  return quorum.ranks.flatMap((lower) =>
    quorum.ranks.flatMap((higher): readonly Pair[] =>
      lower < higher && isDisconnected(lower, higher) && isDisconnected(higher, lower)
        ? [[lower, higher]]
        : [],
    ),
  )
}

/**
 * Reports netsplits older than mon_netsplit_grace_period. If two locations are fully disconnected, the check lists the locations instead of
 * monitors.
 */
export const netsplitHealth = (
  context: Context,
  netsplits: Netsplits,
): readonly (readonly [code: string, check: HealthCheck])[] => {
  const graceMs = context.options.ms('mon_netsplit_grace_period')
  const pairsPastGrace = disconnectedPairs(context).filter(
    (pair) => context.steadyMs - (netsplits.get(keyOf(pair)) ?? context.steadyMs) > graceMs,
  )
  if (pairsPastGrace.length === 0) return []
  const splits = pairsPastGrace
    .map((pair) => describePair(context, pairsPastGrace, pair))
    .sort((a, b) => Number(b.areLocationsSplit) - Number(a.areLocationsSplit) || byBytes(a.text, b.text))
  const detail = [...new Set(splits.map(({ text }) => text))]
  const count = detail.length
  const summary = `${count} network partition${count === 1 ? '' : 's'} detected`
  return [['MON_NETSPLIT', { severity: HEALTH.WARN, summary, detail, count: BigInt(count) }]]
}

/** Returns the bucket of the highest CRUSH type in a monitor's location. Types that the CRUSH map lacks rank lowest. */
const topLocationOf = ({ monmap, services }: Context, rank: number): string | undefined => {
  const levelOf = (type: string): number =>
    [...services.osdmap.map.crush.typeNames].find(([, name]) => name === type)?.[0] ?? -1
  const location = [...(monmap.mons.get(monmap.ranks[rank] ?? '')?.crushLoc ?? [])]
  return location.sort(([a], [b]) => levelOf(b) - levelOf(a))[0]?.[1]
}

const describePair = (
  context: Context,
  pairs: readonly Pair[],
  [a, b]: Pair,
): { readonly areLocationsSplit: boolean; readonly text: string } => {
  const { monmap, quorum } = context
  const locationOf = (rank: number): string | undefined => topLocationOf(context, rank)
  const [locationA, locationB] = [locationOf(a), locationOf(b)]
  const splitPairKeys = new Set(pairs.map(keyOf))
  const ranksAt = (location: string | undefined): readonly number[] =>
    quorum.ranks.filter((rank) => locationOf(rank) === location)
  const areLocationsSplit =
    locationA !== undefined &&
    locationB !== undefined &&
    locationA !== locationB &&
    ranksAt(locationA).every((x) =>
      ranksAt(locationB).every((y) => splitPairKeys.has(keyOf(x < y ? [x, y] : [y, x]))),
    )
  const names = areLocationsSplit
    ? [locationA, locationB]
    : [a, b].map((rank) => `mon.${monmap.ranks[rank] ?? ''}`)
  return { areLocationsSplit, text: `Netsplit detected between ${names.sort(byBytes).join(' and ')}` }
}
