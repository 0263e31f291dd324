/** The beacons of all managers, or of all metadata servers, by global id. beacon-timeout.ts has the rule. */
import { withEntry } from '#base/ordered.ts'
import type { Context, ServiceEffect } from '../contract.ts'
import {
  assumedBeacon,
  deadlineOf,
  type Grace,
  inheritedWatch,
  timersOf,
  type Watch,
} from './beacon-timeout.ts'
import { tickAtEarliest } from './timeout-tick.ts'
import type { InheritedTimers, Timer } from './timers.ts'

/** The leader's in-memory state. */
export interface BeaconTable {
  readonly watches: ReadonlyMap<bigint, Watch>
  /** When this leader last checked for beacon timeouts, on the `steadyMs` clock. */
  readonly tickMs: number
}

export interface TableGrace extends Grace {
  /** Ticks that are further apart show a stall of this monitor, and restart all timeouts. */
  readonly stallMs: number
}

export const withWatch = <Table extends BeaconTable>(table: Table, gid: bigint, watch: Watch): Table => ({
  ...table,
  watches: withEntry(table.watches, gid, watch),
})

/** The table at a tick, for exactly the daemons `gids`. */
export const tableAtTick = <Table extends BeaconTable>(
  context: Context,
  table: Table,
  gids: readonly bigint[],
  { stallMs, hearing }: TableGrace,
): Table => {
  const { steadyMs } = context
  const known = steadyMs - table.tickMs > stallMs ? undefined : table.watches
  const assumed = { ...assumedBeacon(context), unheardSinceMs: hearing?.clockMs ?? steadyMs }
  return {
    ...table,
    watches: new Map(gids.map((gid) => [gid, known?.get(gid) ?? assumed])),
    tickMs: steadyMs,
  }
}

export const tableTimers = (
  context: Context,
  service: 'mgr' | 'mdsmap',
  { watches }: BeaconTable,
  grace: Grace,
): readonly Timer[] =>
  [...watches].flatMap(([gid, watch]) => timersOf(context, grace, `${service} ${gid}`, watch))

export const inheritedTable = (
  context: Context,
  service: 'mgr' | 'mdsmap',
  gids: readonly bigint[],
  inherited: InheritedTimers,
): BeaconTable => ({
  watches: new Map(gids.map((gid) => [gid, inheritedWatch(context, inherited, `${service} ${gid}`)])),
  tickMs: context.steadyMs,
})

/**
 * Requests a tick for the next timeout, and one well before the time without a tick would count as a stall.
 *
 * Differs (safe): Managers and MDSs also time out if their grace period is shorter than mon_tick_interval plus their beacon interval. Ceph
 * then takes each regular tick for a stall of the monitor, and restarts the timeouts.
 */
export const tickForBeacons = (
  context: Context,
  { watches }: BeaconTable,
  grace: TableGrace,
): readonly ServiceEffect[] =>
  watches.size === 0
    ? []
    : tickAtEarliest(context, [
        context.steadyMs + grace.stallMs / 2,
        ...[...watches.values()].map((watch) => deadlineOf(context, grace, watch)),
      ])
