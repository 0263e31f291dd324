/**
 * The features that a peer must have to connect. They follow the osdmap, so that a program that could not compute placements is refused
 * at once instead of hanging later. Open connections are not affected by a change.
 *
 * Source: ceph src/ceph_mon.cc main (messenger policies); src/mon/OSDMonitor.cc OSDMonitor::update_msgr_features.
 */
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { FEATURE } from '#ceph/codec/type/feature.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { clientFeaturesOf, osdFeaturesOf } from '#ceph/map/osd-map/used-features.ts'
import type { MonitorState } from '#monitor/core/state.ts'

const mapFeaturesFor = (map: OsdMap, peerType: number): bigint => {
  if (map.epoch === 0 || peerType === ENTITY_TYPE.mgr) return 0n
  return peerType === ENTITY_TYPE.osd ? osdFeaturesOf(map) : clientFeaturesOf(map)
}

export const requiredFeaturesOf = ({ services }: MonitorState, peerType: number): bigint =>
  FEATURE.MSG_ADDR2 | mapFeaturesFor(services.osdmap.map, peerType)

/**
 * The features of osdmaps that not every release advertises. A new monitor learns its cluster's release only from its peers, so it
 * advertises these as soon as a peer requires them.
 */
export const FEATURES_ON_DEMAND = FEATURE.CRUSH_MSR | FEATURE.SERVER_REEF
