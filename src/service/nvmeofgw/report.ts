/**
 * Checks the subsystems of a beacon, and applies them to those in the map.
 *
 * Differs (refuses): The beacon of an NVMe-oF gateway needs the capability to blocklist the addresses in it, which `profile rbd` has, and a
 * gateway's subsystems are limited to 4,096 and 1 MiB. Ceph checks neither.
 * Source: ceph src/mon/NVMeofGwMon.cc NVMeofGwMon::apply_beacon.
 */
import { printAddrNoType } from '#ceph/codec/type/entity-addr.ts'
import { encodeSubsystem, type Subsystem } from '#ceph/codec/type/nvmeof-subsystem.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { type Gateway, namespacesOf } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import type { MNVMeofGwBeacon } from '#ceph/message/nvmeof-gw-beacon.ts'
import type { RequiredCap, Session } from '../contract.ts'
import { isSessionCapable } from '../message/access.ts'
import { type Member, update } from './draft.ts'
import { clientsOf } from './fence.ts'

export const SUBSYSTEMS_MAX = 4096
/** About 20,000 namespaces. */
export const SUBSYSTEMS_BYTES_MAX = 1 << 20

const BLOCKLIST: RequiredCap = { service: 'osd', perms: 'rw', command: 'osd blocklist' }
/** A beacon without addresses can cause a failover too, so its sender must be allowed to blocklist some client. */
const ANY_CLIENT = '192.0.2.1:0/1'

const bytesOf = (subsystems: readonly Subsystem[]): Buffer =>
  toBytes((w) => w.array(subsystems, encodeSubsystem))

/** The gateway's subsystems after the beacon; the same list if their content is the same. */
export const reportedSubsystems = (
  { gateway: { subsystems }, contact }: Member,
  m: MNVMeofGwBeacon,
): readonly Subsystem[] => {
  let reported = m.subsystems
  if (m.sequence !== undefined) {
    if (m.subsystems.length === 0 && !contact.isOutOfOrder) return subsystems
    const byNqn = new Map(contact.isOutOfOrder ? [] : subsystems.map((old) => [old.nqn, old]))
    for (const subsystem of m.subsystems)
      if (subsystem.change === 'deleted') byNqn.delete(subsystem.nqn)
      else byNqn.set(subsystem.nqn, subsystem)
    reported = [...byNqn.values()]
  }
  return bytesOf(reported).equals(bytesOf(subsystems)) ? subsystems : reported
}

/** Why the session may not report these new subsystems; undefined if it may. */
export const reportRefusal = (session: Session, subsystems: readonly Subsystem[]): string | undefined => {
  const bytes = bytesOf(subsystems).length
  if (subsystems.length > SUBSYSTEMS_MAX || bytes > SUBSYSTEMS_BYTES_MAX)
    return `it has ${subsystems.length} subsystems of ${bytes} bytes; the limits are ${SUBSYSTEMS_MAX} and ${SUBSYSTEMS_BYTES_MAX}`
  const mayBlocklist = (addr: string): boolean =>
    isSessionCapable(session, BLOCKLIST, new Map(Object.entries({ blocklistop: 'add', addr })))
  if (!mayBlocklist(ANY_CLIENT))
    return "its key may not blocklist clients; give it the capability mon 'profile rbd'"
  const forbidden = clientsOf(namespacesOf(subsystems))
    .map(printAddrNoType)
    .find((addr) => !mayBlocklist(addr))
  return forbidden === undefined ? undefined : `its key may not blocklist its client ${forbidden}`
}

const noncesOf = (subsystems: readonly Subsystem[]): Gateway['nonces'] => {
  const sets = new Map<number, Set<string>>()
  for (const { anaGroupId, nonce } of namespacesOf(subsystems))
    sets.set(anaGroupId, (sets.get(anaGroupId) ?? new Set<string>()).add(nonce))
  return new Map([...sets].map(([anaGroupId, nonces]) => [(anaGroupId - 1) >>> 0, [...nonces]]))
}

/** Stores the subsystems, and returns the availability that follows from the beacon. */
export const applyReport = (
  member: Member,
  m: MNVMeofGwBeacon,
  subsystems: readonly Subsystem[],
): MNVMeofGwBeacon['availability'] => {
  const { gateway } = member
  const isDiff = m.sequence !== undefined
  const hasChanged = isDiff ? m.subsystems.length > 0 : subsystems !== gateway.subsystems
  update(member, { subsystems })
  if (isDiff ? gateway.nonces.size > 0 : hasChanged)
    update(member, { nonces: noncesOf(isDiff ? [] : subsystems) })
  if (!gateway.isEnabled || subsystems.every(({ listeners }) => listeners.length === 0)) return 'created'
  return hasChanged ? 'available' : m.availability
}
