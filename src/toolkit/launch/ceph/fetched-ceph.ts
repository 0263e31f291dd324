/** The releases of Ceph that `monclave fetch --ceph` can download, and their root file systems in the cache. */
import { RELEASE, releaseName, releaseOfName } from '#ceph/codec/type/release.ts'
import { cachedPath, cacheDirectories } from '#io/download/cache-directory.ts'

/** Debian's suite for each release, newest first. */
export const SUITES: ReadonlyMap<number, string> = new Map([
  [RELEASE.tentacle, 'forky'],
  [RELEASE.reef, 'trixie'],
  [RELEASE.pacific, 'bookworm'],
])

/** Accepts a name, such as `tentacle`, or a number. */
export const parseRelease = (text: string): number | undefined =>
  /^\d+$/.test(text) ? Number(text) : releaseOfName(text)

export const cacheNameOf = (release: number): string => `ceph-${releaseName(release)}-${process.arch}`

/** The root with the programs of `release`; undefined if it has not been fetched. */
export const fetchedRoot = (release: number): string | undefined =>
  cachedPath(cacheDirectories('ceph'), cacheNameOf(release))

/** How to get the programs of `release`; without a release, those of the newest. */
export const fetchHint = (release: number = RELEASE.tentacle): string =>
  SUITES.has(release)
    ? `monclave fetch --ceph ${releaseName(release)}`
    : `name a root file system that has ${releaseName(release)} with --ceph-root`
