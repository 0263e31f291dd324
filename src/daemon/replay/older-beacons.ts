/** Up to 0.8.0, a leader kept the time of each daemon's last beacon in other fields. */
import type { ServicePendings } from '#service/contract.ts'
import { type MdsLeaderState, newHearing } from '#service/mdsmap/state.ts'
import type { BeaconTable } from '#service/message/beacon-table.ts'
import type { Watch } from '#service/message/beacon-timeout.ts'
import type { Contact } from '#service/nvmeofgw/state.ts'

interface OlderTable extends Partial<BeaconTable> {
  readonly beacons?: ReadonlyMap<bigint, number>
  readonly heardGids?: ReadonlySet<bigint>
  readonly inherited?: ReadonlyMap<bigint, number>
}

type OlderContact = Omit<Contact, 'watch'> & Partial<Contact & Record<'heardMs' | 'unheardSinceMs', number>>

const watchOf = (atMs: number, unheardSinceMs: number | undefined): Watch =>
  unheardSinceMs === undefined ? { atMs } : { atMs, isAssumed: true, unheardSinceMs }

const tableOf = ({
  watches,
  beacons = new Map(),
  heardGids,
  inherited,
  tickMs = 0,
}: OlderTable): BeaconTable => ({
  watches:
    watches ??
    new Map(
      [...beacons].map(([gid, atMs]) => [
        gid,
        watchOf(atMs, heardGids?.has(gid) === true ? undefined : (inherited?.get(gid) ?? atMs)),
      ]),
    ),
  tickMs,
})

const contactOf = ({ heardMs = 0, unheardSinceMs, ...contact }: OlderContact): Contact => ({
  watch: watchOf(heardMs, unheardSinceMs),
  ...contact,
})

const mdsStateOf = ({ hearing, ...older }: OlderTable & Partial<MdsLeaderState>): MdsLeaderState => {
  const table = tableOf(older)
  const lastMs = Math.max(0, ...[...table.watches.values()].map(({ atMs }) => atMs))
  return { ...table, hearing: hearing ?? { ...newHearing(0), hasBeacon: true, lastMs } }
}

/** The earliest recordings have no pending value for gateways. */
const gatewaysOf = ({ nvmeofgw }: Partial<ServicePendings>): Partial<ServicePendings> => {
  if (nvmeofgw?.leaderState === undefined) return {}
  const groups = [...nvmeofgw.leaderState].map(([key, group]) => {
    const contacts = new Map([...group.contacts].map(([id, contact]) => [id, contactOf(contact)]))
    return [key, { ...group, contacts }] as const
  })
  return { nvmeofgw: { ...nvmeofgw, leaderState: new Map(groups) } }
}

/** Converts those fields, and leaves the current ones unchanged. */
export const withWatches = (pendings: ServicePendings): ServicePendings => ({
  ...pendings,
  ...gatewaysOf(pendings),
  mgr: { ...pendings.mgr, leaderState: tableOf(pendings.mgr.leaderState) },
  mdsmap: { ...pendings.mdsmap, leaderState: mdsStateOf(pendings.mdsmap.leaderState) },
})
