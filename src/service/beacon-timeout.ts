/**
 * The beacon timeouts of managers and metadata servers.
 *
 * A daemon sends its beacons to one monitor, and notices only after 20 to 40 s that this monitor hangs. So a silent daemon gets a longer
 * grace period while it may be waiting for a monitor outside the quorum. The leader knows through which monitor each daemon's last
 * beacon came, and hands these routes over to its successors with the timers.
 *
 * For example, a host with mon.a and the active MDS is lost. If the beacons came through mon.b, nothing can have delayed them, and the
 * MDS is replaced after mds_beacon_grace. If they came through mon.a, the MDS may be running, and gets mds_beacon_mon_down_grace.
 *
 * Differs (timing): An MDS whose beacons came through a monitor that is still in the quorum is replaced after mds_beacon_grace. Ceph waits
 * for mds_beacon_mon_down_grace while any monitor is missing, and after each election; so does a quorum with one of Ceph's monitors.
 */
import { withEntry } from '../base/ordered.ts'
import { NEWEST_RELEASE_FIELD } from '../codec/type/mon-metadata.ts'
import type { Context, Request, ServiceEffect } from './contract.ts'
import { extraMgrMdsGraceMs } from './grace.ts'
import { tickAtEarliest } from './timeout-tick.ts'
import type { ServiceTimers } from './timers.ts'

/** The monitor through which a daemon's last beacon came, and whether a quorum has lacked that monitor since. */
interface Route {
  readonly mon: string
  readonly wasAbsent: boolean
}

/** The leader's in-memory state about managers or metadata servers. Times are on the `steadyMs` clock. */
export interface BeaconState {
  /** Global id → when the daemon's last beacon arrived. */
  readonly beacons: ReadonlyMap<bigint, number>
  /** Global id → its route, if that is known. */
  readonly routes?: ReadonlyMap<bigint, Route>
  /** Counts the beacons that contradict what is stored for the next leader. Each is committed at once. */
  readonly lateBeacons?: number
  /** When this leader last checked for beacon timeouts. */
  readonly tickMs: number
}

export interface Grace {
  readonly usualMs: number
  /** For a daemon whose monitor is missing or unknown; at least `usualMs`. */
  readonly longMs: number
  /** Ticks that are further apart show a stall of this monitor, and restart all timeouts. */
  readonly stallMs: number
}

/** Ceph's monitors store no routes, and are slower to notice that they have lost their quorum. */
const hasCephMon = ({ committed, monmap }: Context): boolean =>
  monmap.ranks.some((_, rank) => committed.monmap.metadata.get(rank)?.has(NEWEST_RELEASE_FIELD) === false)

export const withBeacon = (
  { steadyMs, self, quorum }: Context,
  { beacons, routes = new Map<bigint, Route>(), lateBeacons = 0, tickMs }: BeaconState,
  gid: bigint,
  { session }: Request,
): BeaconState => {
  const mon = session.peon ?? self.name
  const hasMoved = (routes.get(gid)?.mon ?? mon) !== mon
  const endsInheritedTimer = (beacons.get(gid) ?? Infinity) < quorum.sinceMs
  return {
    beacons: withEntry(beacons, gid, steadyMs),
    routes: withEntry(routes, gid, { mon, wasAbsent: false }),
    lateBeacons: lateBeacons + Number(hasMoved || endsInheritedTimer),
    tickMs,
  }
}

/** The state at a tick, for exactly the daemons `gids`. */
export const beaconsAtTick = (
  { steadyMs }: Context,
  { beacons, routes = new Map<bigint, Route>(), lateBeacons = 0, tickMs }: BeaconState,
  gids: readonly bigint[],
  { stallMs }: Grace,
): BeaconState => {
  const hasStalled = steadyMs - tickMs > stallMs
  const times = new Map(gids.map((gid) => [gid, hasStalled ? steadyMs : (beacons.get(gid) ?? steadyMs)]))
  return {
    tickMs: steadyMs,
    lateBeacons,
    beacons: times,
    routes: new Map([...routes].filter(([gid]) => times.has(gid))),
  }
}

const graceMsOf = (context: Context, route: Route | undefined, beaconMs: number, grace: Grace): number => {
  const { quorum, monmap } = context
  if (route === undefined || hasCephMon(context)) return grace.longMs
  if (!route.wasAbsent) return grace.usualMs
  // The daemon may have moved to any other monitor meanwhile.
  if (quorum.ranks.length < monmap.ranks.length) return grace.longMs
  // Its monitor is back. TCP doubles the interval between retransmissions, so a beacon can take as long again as the outage has lasted.
  return Math.min(grace.longMs, grace.usualMs + 2 * Math.max(0, quorum.sinceMs - beaconMs))
}

/** Global id → when the daemon times out. */
export const deadlinesOf = (
  context: Context,
  { beacons, routes }: BeaconState,
  grace: Grace,
): ReadonlyMap<bigint, number> =>
  new Map(
    [...beacons].map(([gid, atMs]) => [
      gid,
      atMs + graceMsOf(context, routes?.get(gid), atMs, grace) + extraMgrMdsGraceMs(context.load),
    ]),
  )

/**
 * Requests a tick for the next timeout, and one well before the time without a tick would count as a stall.
 *
 * Differs (safe): Managers and MDSs also time out if their grace period is shorter than mon_tick_interval plus their beacon interval. Ceph
 * then takes each regular tick for a stall of the monitor, and restarts the timeouts.
 */
export const tickForBeacons = (
  context: Context,
  state: BeaconState,
  grace: Grace,
): readonly ServiceEffect[] =>
  state.beacons.size === 0
    ? []
    : tickAtEarliest(context, [
        context.steadyMs + grace.stallMs / 2,
        ...deadlinesOf(context, state, grace).values(),
      ])

/**
 * Whether the last quorum has only just ended. After a longer outage, daemons have lost their sessions, and wait for up to
 * ms_max_backoff between their attempts to connect. Source: ceph src/msg/async/ProtocolV2.cc ProtocolV2::_fault.
 */
const followsLastQuorum = ({ quorum, options }: Context): boolean =>
  quorum.sinceMs - (quorum.previousMs ?? -Infinity) <= options.ms('mon_lease')

/** Hands over the routes, and the timeouts of the daemons from which this leader has not heard yet. */
export const beaconTimers = (
  service: 'mgr' | 'mdsmap',
  gidsOf: (context: Context) => readonly bigint[],
): ServiceTimers => {
  const timerName = (gid: bigint): string => `${service} ${gid}`
  const noteOf = (gid: bigint, { mon, wasAbsent }: Route): string =>
    `${timerName(gid)} ${wasAbsent ? 'was via' : 'via'} ${mon}`

  const inheritedRoutes = (context: Context, notes: ReadonlyMap<string, unknown>): Map<bigint, Route> => {
    const routes = new Map<bigint, Route>()
    if (!followsLastQuorum(context) || hasCephMon(context)) return routes
    for (const gid of gidsOf(context))
      for (const [rank, mon] of context.monmap.ranks.entries()) {
        const wasAbsent = [false, true].find((wasAbsent) => notes.has(noteOf(gid, { mon, wasAbsent })))
        if (wasAbsent !== undefined)
          routes.set(gid, { mon, wasAbsent: wasAbsent || !context.quorum.ranks.includes(rank) })
      }
    return routes
  }

  return {
    running: (_context, pendings, activeMs) =>
      [...pendings[service].leaderState.beacons]
        .filter(([, atMs]) => atMs <= activeMs)
        .map(([gid, atMs]) => [timerName(gid), atMs]),
    notes: (context, pendings) =>
      hasCephMon(context) || context.monmap.ranks.length === 1
        ? []
        : [...(pendings[service].leaderState.routes ?? [])].map(([gid, route]) => noteOf(gid, route)),
    resume: (context, pendings, { sinceMs, isRecent }) => {
      const { steadyMs } = context
      const beacons = new Map(
        gidsOf(context).map((gid) => [gid, (isRecent ? sinceMs.get(timerName(gid)) : undefined) ?? steadyMs]),
      )
      const leaderState = { beacons, routes: inheritedRoutes(context, sinceMs), tickMs: steadyMs }
      return { ...pendings, [service]: { ...pendings[service], leaderState } }
    },
  }
}
