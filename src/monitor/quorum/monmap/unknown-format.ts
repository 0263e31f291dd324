/**
 * Whether this monitor would lose data if it led its cluster: a newer release may store maps with fields that this program
 * does not know, and a leader writes whole maps. Up to NEWEST_TESTED_RELEASE all formats are known.
 *
 * Differs (refuses): A monitor does not join a cluster whose maps have fields that it does not know; Ceph's monitors check only
 *          the release and its features.
 */
import { fsMapBytes } from '../../../map/fs-map/fs-map.ts'
import { mgrMapBytes } from '../../../map/mgr-map/mgr-map.ts'
import { monFeatureBits } from '../../../map/mon-map/mon-feature.ts'
import { monMapBytes } from '../../../map/mon-map/mon-map.ts'
import { osdMapBytes } from '../../../map/osd-map/codec.ts'
import { NEWEST_RELEASE, NEWEST_TESTED_RELEASE } from '../../../map/release.ts'
import { fullMapBytes } from '../../../service/osdmap/version.ts'
import type { MonitorState } from '../../core/state.ts'

/** Describes a feature or field that this monitor does not understand, for an error message; undefined if there is none. */
export const unknownFormat = ({ monmap, services, store }: MonitorState): string | undefined => {
  if (monmap.minMonRelease <= NEWEST_TESTED_RELEASE) return undefined
  const unknownFeatures = monFeatureBits(monmap.persistentFeatures & ~NEWEST_RELEASE.monFeatures)
  if (unknownFeatures.length > 0) return `the monitor feature ${unknownFeatures.join(' and ')}`
  const { osdmap, mdsmap, mgr } = services
  const stored = (service: string, version: bigint): Buffer | undefined =>
    store.get(service, version.toString())
  const maps: readonly (readonly [name: string, stored: Buffer | undefined, ours: () => Buffer])[] = [
    ['monmap', stored('monmap', services.monmap.lastCommitted), () => monMapBytes(services.monmap.map)],
    ['osdmap', fullMapBytes(store, osdmap.map.epoch), () => osdMapBytes(osdmap.map)],
    ['fsmap', stored('mdsmap', mdsmap.lastCommitted), () => fsMapBytes(mdsmap.map)],
    ['mgrmap', stored('mgr', mgr.lastCommitted), () => mgrMapBytes(mgr.map)],
  ]
  const truncatedMap = maps.find(([, bytes, ours]) => bytes !== undefined && ours().length < bytes.length)
  return truncatedMap === undefined ? undefined : `a field of the ${truncatedMap[0]}`
}
