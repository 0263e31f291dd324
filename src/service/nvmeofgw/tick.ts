/**
 * The leader's periodic work: timeouts, deleted gateways, and the failovers and failbacks that could not begin earlier.
 *
 * Source: ceph src/mon/NVMeofGwMon.cc NVMeofGwMon::tick; src/mon/NVMeofGwMap.cc handle_abandoned_ana_groups.
 */
import { BEACON_DIFF, type NvmeofGwMap } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import type { Context, ServicePendings, UpdateResult } from '../contract.ts'
import { changeGroups, type GroupDraft, isAvailable, type Member, resultOf } from './draft.ts'
import { failback, isInDisaster, recoverLocation } from './failback.ts'
import { failover } from './failover.ts'
import { isHealthOutdated } from './health.ts'
import { findDrained, removeGateway } from './membership.ts'
import { quorumHasBeaconDiff } from './support.ts'
import { checkBeacons, checkTimers } from './timeout.ts'

/** Finds a gateway for the ANA group of `owner`. */
export const assignAnaGroup = (draft: GroupDraft, owner: Member): void => {
  if (!isAvailable(owner) || isInDisaster(draft, owner)) failover(draft, owner)
  else if (owner.contact.failbackMs < draft.context.steadyMs) failback(draft, owner)
}

const tickGroup = (draft: GroupDraft): void => {
  checkTimers(draft)
  checkBeacons(draft)
  const drained = findDrained(draft)
  if (drained) removeGateway(draft, drained)
  for (const owner of draft.members) assignAnaGroup(draft, owner)
  recoverLocation(draft)
}

/** Enables `beacon-diff` only once, so that an operator can disable it. */
const withFeatures = (context: Context, map: NvmeofGwMap): NvmeofGwMap =>
  (map.everEnabledFeatures & BEACON_DIFF) === 0n && quorumHasBeaconDiff(context)
    ? {
        ...map,
        features: map.features | BEACON_DIFF,
        everEnabledFeatures: map.everEnabledFeatures | BEACON_DIFF,
      }
    : map

export const tick = (context: Context, pendings: ServicePendings): UpdateResult | undefined => {
  const { lastCommitted, isUnreadable } = context.services.nvmeofgw
  if (lastCommitted === 0n || isUnreadable) return undefined
  const { nvmeofgw, osdmap } = changeGroups(context, pendings, tickGroup)
  // Health checks are stored with a new version of the map.
  const map = isHealthOutdated(context, nvmeofgw) ? { ...nvmeofgw.map } : nvmeofgw.map
  return resultOf(pendings, { osdmap, nvmeofgw: { ...nvmeofgw, map: withFeatures(context, map) } })
}
