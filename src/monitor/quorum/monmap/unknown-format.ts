/**
 * Whether this monitor would lose data if it led its cluster: a newer release may store maps with fields that this program
 * does not know, and a leader writes whole maps. Up to release 20 all formats are known; what newer daemons
 * add to their messages is dropped, as by Ceph's monitor of the cluster's release.
 *
 * Differs (refuses): A monitor does not join a cluster whose maps have fields that it does not know, and exits at the commit that
 *          adds one; Ceph's monitors check only the release and its features.
 */
import { RELEASE } from '#ceph/codec/type/release.ts'
import { hasUnknownFields } from '#ceph/codec/unknown-fields.ts'
import { monFeatureBits } from '#ceph/map/mon-map/mon-feature.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { NEWEST_RELEASE } from '#ceph/map/release.ts'
import type { MonitorState } from '#monitor/core/state.ts'

/** The newest release whose formats are all known. A later point release of a newer one, or its successor, may still add a field. */
const SETTLED_RELEASE = RELEASE.tentacle

/** The name of the first map that cannot be written back without a loss, among `monmap` and the `others` of its cluster. */
export const incompleteMap = (
  monmap: MonMap,
  others: Readonly<Record<string, object | undefined>> = {},
): string | undefined =>
  monmap.minMonRelease <= SETTLED_RELEASE
    ? undefined
    : Object.entries<object | undefined>({ monmap, ...others }).find(
        ([, map]) => map !== undefined && hasUnknownFields(map),
      )?.[0]

/** Describes a feature or field that this monitor does not understand, for an error message; undefined if there is none. */
export const unknownFormat = ({ monmap, services }: MonitorState): string | undefined => {
  if (monmap.minMonRelease <= SETTLED_RELEASE) return undefined
  const unknownFeatures = monFeatureBits(monmap.persistentFeatures & ~NEWEST_RELEASE.monFeatures)
  if (unknownFeatures.length > 0) return `the monitor feature ${unknownFeatures.join(' and ')}`
  const { osdmap, mdsmap, mgr, nvmeofgw } = services
  const name = incompleteMap(monmap, {
    'stored monmap': services.monmap.map,
    osdmap: osdmap.map,
    'CRUSH map': osdmap.map.crush,
    'list of creating PGs': osdmap.creatingPgs,
    fsmap: mdsmap.map,
    mgrmap: mgr.map,
    'gateway map': nvmeofgw.map,
  })
  return name === undefined ? undefined : `a field of the ${name}`
}
