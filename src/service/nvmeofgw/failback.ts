/**
 * Failback: an ANA group returns to its owner, or after a disaster to its owner's location. The gateway that serves it stops first.
 *
 * Source: `Failback` and `FailbackTimeout` in spec/MonNvmeof.tla; ceph src/mon/NVMeofGwMap.cc find_failback_gw, fsm_handle_to_expired,
 * check_relocate_ana_groups.
 */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { isAtLeast } from '#ceph/map/ceph-version.ts'
import { isServing } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import { configuredInfoOf } from '#ceph/map/release.ts'
import { anaGroupsIn, type GroupDraft, isAvailable, isBusy, type Member, modeOf } from './draft.ts'
import { exclude } from './fence.ts'

/** Whether `nvme-gw disaster-set` has named the gateway's location, and `disaster-clear` has not. */
export const isInDisaster = ({ disasters }: GroupDraft, { gateway }: Member): boolean =>
  disasters.get(gateway.location) === false

const beginMove = (draft: GroupDraft, ana: number, from: Member, to: Member): void => {
  draft.send(from, ana, 'Yield')
  draft.send(to, ana, 'Reclaim')
}

/** `Failback`: begins to return its own ANA group to an available gateway. */
export const failback = (draft: GroupDraft, owner: Member): void => {
  const { ownAnaGroup: ana, location } = owner.gateway
  const holder = draft.inMode(ana, 'active')
  if (modeOf(owner.gateway, ana) !== 'standby') return
  if (isInDisaster(draft, owner) && holder?.gateway.location !== location) return
  if (holder) beginMove(draft, ana, holder, owner)
  else if (
    draft.members.every(({ gateway }) => modeOf(gateway, ana) === 'standby') &&
    exclude(draft, owner, ana)
  )
    draft.send(owner, ana, 'Activate')
}

/** `FailbackTimeout`: completes a failback if both gateways have the newest map. Otherwise the timer stays due. */
export const finishFailback = (draft: GroupDraft, holder: Member, ana: number): void => {
  const heir = draft.inMode(ana, 'ownerWaitFailback')
  if (heir) {
    if (!holder.contact.isMapCurrent || !heir.contact.isMapCurrent) return
    // If the heir is not the owner, a failover may have given the ANA group to a third gateway meanwhile.
    const isTaken = draft.members.some(({ gateway }) => isServing(modeOf(gateway, ana)))
    if (!isTaken && !exclude(draft, heir, ana)) return
    draft.send(heir, ana, isTaken ? 'Revoke' : 'Activate')
  }
  draft.send(holder, ana, 'Revoke')
}

/** Ends a disaster that has been cleared, once its location serves as many ANA groups as it has gateways. */
const endDisaster = (draft: GroupDraft, location: string): boolean => {
  const residents = draft.at(location)
  if (residents.flatMap((member) => anaGroupsIn(member, 'active')).length !== residents.length) return false
  draft.disasters.delete(location)
  draft.mustPublish = true
  return true
}

/** Moves the ANA group of one of the location's missing gateways to an available one. Returns whether such a group is served elsewhere. */
const moveHome = (draft: GroupDraft, location: string): boolean => {
  const residents = draft.at(location)
  const heir = residents.find((member) => anaGroupsIn(member, 'active').length > 0)
  for (const { gateway } of residents.filter((member) => !isAvailable(member))) {
    const holder = draft.inMode(gateway.ownAnaGroup, 'active')
    if (holder === undefined || residents.includes(holder)) continue
    if (heir && !residents.some(isBusy)) beginMove(draft, gateway.ownAnaGroup, holder, heir)
    return true
  }
  return false
}

/** Returns ANA groups to their location after `nvme-gw disaster-clear`; from 20.2.5 on, to any location that is not in a disaster. */
export const recoverLocation = (draft: GroupDraft): void => {
  const { release, options } = draft.context
  const isAnyLocation = isAtLeast(configuredInfoOf(release, options).version, [20, 2, 5])
  const cleared = sortedEntries(draft.disasters, byBytes).flatMap(([name, isOver]) => (isOver ? [name] : []))
  const all = [...new Set(draft.members.map(({ gateway }) => gateway.location))].sort(byBytes)
  for (const location of isAnyLocation ? all : cleared.slice(0, 1)) {
    const isCleared = draft.disasters.get(location)
    if (isCleared === false) continue
    if ((isCleared === true && endDisaster(draft, location)) || moveHome(draft, location)) return
  }
}
