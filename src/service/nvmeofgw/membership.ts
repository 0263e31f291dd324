/**
 * Adds gateways to a group, and removes them. A deleted gateway stays in the map, as `deleting`, until the other gateways have moved all
 * namespaces out of its ANA group.
 *
 * Source: `Delete` and `Remove` in spec/MonNvmeof.tla; ceph src/mon/NVMeofGwMap.cc cfg_add_gw, cfg_delete_gw, track_deleting_gws.
 */
import { byNumber } from '#base/ordered.ts'
import { type Gateway, namespacesOf, type Role } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import { type GroupDraft, isAvailable, type Member, restartTimeout, newContact, update } from './draft.ts'
import { markDown, postponeFailovers, SHUTDOWN_MS } from './failover.ts'
import { fence } from './fence.ts'

const NEW_ROLE: Role = { mode: 'standby', osdEpoch: 0, timer: { isRunning: false, seconds: 0, endMs: 0 } }

export const isDeleting = ({ gateway }: Member): boolean => gateway.availability === 'deleting'

/** Sets the members, and gives each a role in exactly the ANA groups that they own. */
const setMembers = (draft: GroupDraft, members: readonly Member[]): void => {
  const owned = members.map(({ gateway }) => gateway.ownAnaGroup).sort(byNumber)
  for (const member of [...draft.members, ...members]) {
    const { gateway, contact } = member
    update(member, { roles: new Map(owned.map((ana) => [ana, gateway.roles.get(ana) ?? NEW_ROLE])) })
    contact.unreleased = contact.unreleased.filter((ana) => owned.includes(ana))
    // This is the last moment at which the addresses of a former member are known.
    if (!members.includes(member) && contact.unreleased.length > 0) fence(draft, member)
  }
  draft.members = members
}

/** Adds a gateway with the lowest free ANA group. */
export const addGateway = (draft: GroupDraft, id: string): void => {
  const owned = new Set(draft.members.map(({ gateway }) => gateway.ownAnaGroup))
  let ownAnaGroup = 0
  while (owned.has(ownAnaGroup)) ownAnaGroup++
  const gateway: Gateway = {
    ownAnaGroup,
    roles: new Map(),
    availability: 'created',
    hasStarted: true,
    isEnabled: true,
    location: '',
    subsystems: [],
    nonces: new Map(),
    addrs: [],
    isMapCurrent: false,
    beaconCount: 0,
  }
  setMembers(draft, [...draft.members, { id, gateway, contact: newContact(draft.context) }])
}

/** Gives the ANA group and the settings of a deleted gateway to the gateway `id`, which may be the same. */
export const replaceGateway = (draft: GroupDraft, deleted: Member, id: string): void => {
  update(deleted, { availability: 'created', hasStarted: true })
  restartTimeout(draft, deleted)
  if (id === deleted.id) return
  const roles = new Map([...deleted.gateway.roles].map(([ana, role]) => [ana, { ...role, timer: undefined }]))
  const successor = {
    id,
    gateway: { ...deleted.gateway, roles },
    contact: { ...deleted.contact, unreleased: [] },
  }
  setMembers(draft, [...draft.members.filter((member) => member !== deleted), successor])
}

/** `Delete`. With the last gateway the whole group is removed, because no beacon could report that the namespaces have moved. */
export const deleteGateway = (draft: GroupDraft, member: Member): void => {
  if (isAvailable(member)) postponeFailovers(draft, SHUTDOWN_MS)
  update(member, { availability: 'deleting' })
  member.contact.deletedMs = draft.context.steadyMs
  if (member.contact.isWatched) markDown(draft, member)
  member.contact.isWatched = false
  if (draft.members.every(isDeleting)) setMembers(draft, [])
}

/** A location's disaster state ends with its last gateway. */
export const leaveLocation = (draft: GroupDraft, { gateway: { location } }: Member): void => {
  if (draft.at(location).length === 1) draft.disasters.delete(location)
}

/** `Remove`: removes a deleted gateway and its ANA group. */
export const removeGateway = (draft: GroupDraft, deleted: Member): void => {
  const ana = deleted.gateway.ownAnaGroup
  if (draft.inMode(ana, 'active') ?? draft.inMode(ana, 'waitFailback')) draft.mustPublish = true
  leaveLocation(draft, deleted)
  setMembers(
    draft,
    draft.members.filter((member) => member !== deleted),
  )
}

/** A deleted gateway in whose ANA group an available gateway reports no namespace. */
export const findDrained = ({ members }: GroupDraft): Member | undefined => {
  const reporter = members.find((member) => isAvailable(member) && member.gateway.subsystems.length > 0)
  return (
    reporter &&
    members
      .filter(isDeleting)
      .find(({ gateway }) =>
        namespacesOf(reporter.gateway.subsystems).every(
          ({ anaGroupId }) => anaGroupId !== gateway.ownAnaGroup + 1,
        ),
      )
  )
}
