/**
 * Failback: an ANA group returns to its owner, or after a disaster to its owner's location. The gateway that serves it stops first.
 *
 * Differs (timing): After `nvme-gw disaster-clear`, ANA groups return to their location as in Ceph 20.2.4. Ceph 20.2.5 has changed that
 * procedure.
 * Source: `Failback` and `FailbackTimeout` in spec/MonNvmeof.tla; ceph src/mon/NVMeofGwMap.cc find_failback_gw, fsm_handle_to_expired,
 * check_relocate_ana_groups.
 */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { isServing } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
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

/** After `nvme-gw disaster-clear`: moves the ANA groups of a location's missing gateways to its available ones, one at a time. */
export const recoverLocation = (draft: GroupDraft): void => {
  const [location] = sortedEntries(draft.disasters, byBytes).find(([, isOver]) => isOver) ?? []
  if (location === undefined) return
  const residents = draft.at(location)
  if (residents.flatMap((member) => anaGroupsIn(member, 'active')).length === residents.length) {
    draft.disasters.delete(location)
    draft.mustPublish = true
    return
  }
  const heir = residents.find((member) => anaGroupsIn(member, 'active').length > 0)
  for (const { gateway } of residents.filter((member) => !isAvailable(member))) {
    const holder = draft.inMode(gateway.ownAnaGroup, 'active')
    if (heir && holder && !residents.includes(holder) && !residents.some(isBusy))
      beginMove(draft, gateway.ownAnaGroup, holder, heir)
  }
}
