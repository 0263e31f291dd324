/**
 * The maps that gateways receive, in reply to beacons and through the subscription `NVMeofGw`. Each gateway gets only its own entry.
 *
 * Source: ceph src/mon/NVMeofGwMon.cc check_sub; src/mon/NVMeofGwMap.cc to_gmap.
 */
import { memoize } from '#base/memo.ts'
import { byBytes } from '#base/ordered.ts'
import { type EntityAddrvec, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { FEATURE, hasFeature } from '#ceph/codec/type/feature.ts'
import {
  ANA_GROUPS_MAX,
  type Gateway,
  type GatewayGroup,
  isServing,
  type NvmeofGwMap,
} from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import type { GatewayView, MNVMeofGwMap } from '#ceph/message/nvmeof-gw-map.ts'
import type { Context, Session, Subscription, SubscriptionReply } from '../contract.ts'
import { modeOf } from './draft.ts'

/** Gateways without this feature expect exactly 16 ANA groups. Source: ceph src/include/ceph_features.h. */
const NVMEOFHA = (1n << 44n) | FEATURE.SERVER_JEWEL

/** The address by which a gateway's subscription is recognized. */
export const addrsOf = ({ addrs }: Session): EntityAddrvec => addrs.slice(0, 1)

export const emptyMap = (epoch: number): MNVMeofGwMap => ({ _tag: 'MNVMeofGwMap', epoch, groups: [] })

export const mapFor = (
  session: Session,
  { pool, group, epoch }: GatewayGroup,
  gateway: Gateway,
  fields: Pick<GatewayView, 'id' | 'sequence' | 'isOutOfOrder' | 'features'>,
): MNVMeofGwMap => {
  const { availability, ownAnaGroup, roles } = gateway
  if (availability === 'unavailable' || availability === 'deleting') return emptyMap(epoch)
  const subsystemsVersion = hasFeature(session.features, NVMEOFHA) ? 2 : 1
  const length = subsystemsVersion === 1 ? ANA_GROUPS_MAX : Math.max(...roles.keys()) + 1
  const anaStates = Array.from({ length }, (_, ana) => ({
    isOptimized: isServing(modeOf(gateway, ana)),
    osdEpoch: roles.get(ana)?.osdEpoch ?? 0,
  }))
  const subsystems = [...new Set(gateway.subsystems.map(({ nqn }) => nqn))]
    .sort(byBytes)
    .map((nqn) => ({ nqn, anaStates }))
  const view = { ...fields, ownAnaGroup, epoch, subsystemsVersion, subsystems, availability }
  return { ...emptyMap(epoch), groups: [{ pool, group, gateways: [view] }] }
}

// A gateway that is `created` gets a reply to each beacon instead.
const subscribersOf = memoize(({ groups }: NvmeofGwMap) => {
  const byAddress = new Map<string, readonly [GatewayGroup, string, Gateway]>()
  for (const group of groups.values())
    for (const [id, gateway] of group.gateways) {
      const address = printAddrvec(gateway.addrs)
      if (gateway.availability !== 'created' && !byAddress.has(address))
        byAddress.set(address, [group, id, gateway])
    }
  return byAddress
})

export const subscribe = (
  { services }: Context,
  session: Session,
  { start }: Subscription,
): SubscriptionReply | undefined => {
  const { map } = services.nvmeofgw
  const found = subscribersOf(map).get(printAddrvec(addrsOf(session)))
  if (found === undefined || found[0].epoch < start) return undefined
  const [group, id, gateway] = found
  const fields = { id, sequence: 0n, isOutOfOrder: false, features: map.features }
  return { messages: [mapFor(session, group, gateway, fields)], next: BigInt(group.epoch + 1) }
}
