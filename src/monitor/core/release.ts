/**
 * The release that this monitor acts as: its cluster's. Tools and managers parse its version, and a mixed quorum compares
 * it, so it is the version of Ceph whose behaviour is implemented.
 */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { NEWEST_RELEASE_FIELD } from '#ceph/codec/type/mon-metadata.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import {
  configuredInfoOf,
  NEWEST_TESTED_RELEASE,
  offeredMonFeatures,
  offeredRelease,
  printVersion,
  type ReleaseInfo,
} from '#ceph/map/release.ts'
import type { PeerInfo } from '#consensus/election/state.ts'
import type { MonitorState } from './state.ts'

export const ownRelease = ({ monmap, config }: Pick<MonitorState, 'monmap' | 'config'>): ReleaseInfo => ({
  ...configuredInfoOf(offeredRelease(monmap, config.options), config.options),
  monFeatures: offeredMonFeatures(monmap, config.options),
})

/** The metadata that this monitor sends with each vote, as shown by `ceph mon metadata`. */
export const ownMetadata = (state: Pick<MonitorState, 'monmap' | 'config'>): ReadonlyMap<string, string> => {
  const releaseInfo = ownRelease(state)
  const versions = [
    ['ceph_release', releaseName(releaseInfo.release)],
    ['ceph_version', printVersion(releaseInfo)],
    ['ceph_version_short', state.config.metadata.get('ceph_version_short') ?? releaseInfo.version],
    // Not in Ceph; `mon set-min-release` checks it.
    [NEWEST_RELEASE_FIELD, releaseName(NEWEST_TESTED_RELEASE)],
  ] as const
  return new Map(sortedEntries(new Map([...state.config.metadata, ...versions]), byBytes))
}

/** Whether the monitor `name` was a ceph-mon, not Monclave, when it last voted. peer/support.ts says what it is now. */
export const wasCephMon = ({ monmap, services }: MonitorState, name: string): boolean =>
  services.monmap.metadata.get(monmap.ranks.indexOf(name))?.has(NEWEST_RELEASE_FIELD) === false

/** The features, release and metadata that this monitor sends with each vote. */
export const ownInfo = (state: Pick<MonitorState, 'monmap' | 'config'>): PeerInfo => {
  const { connectionFeatures, monFeatures, release } = ownRelease(state)
  return { connectionFeatures, monFeatures, release, metadata: ownMetadata(state) }
}
