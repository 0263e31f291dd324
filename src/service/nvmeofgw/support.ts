/** What the monitors of a quorum with different versions support. */
import { NEWEST_RELEASE_FIELD } from '#ceph/codec/type/mon-metadata.ts'
import { MON_FEATURE } from '#ceph/map/mon-map/mon-feature.ts'
import type { Context, ServiceStates } from '../contract.ts'

export const UNREADABLE = 'the map of NVMe-oF gateways has a format that this monitor does not know'

/** Monitors with this feature also know locations. */
export const quorumHasBeaconDiff = ({ quorum }: Context): boolean =>
  (quorum.monFeatures & MON_FEATURE.nvmeofBeaconDiff) !== 0n

/**
 * Returns why this monitor must not replace a Ceph monitor or join a quorum of Ceph monitors; undefined if it may. A monitor that was
 * already a member as a Monclave monitor is not refused, because the quorum may need it.
 */
export const takeoverRefusal = ({ nvmeofgw, monmap }: ServiceStates, name: string): string | undefined =>
  nvmeofgw.isUnreadable &&
  monmap.metadata.get(monmap.map.ranks.indexOf(name))?.has(NEWEST_RELEASE_FIELD) !== true
    ? `${UNREADABLE}; run Ceph's ceph-mon in its place`
    : undefined
