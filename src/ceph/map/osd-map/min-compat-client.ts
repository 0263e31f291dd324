/** Computes an OSDMap's min_compat_client. Source: ceph src/osd/OSDMap.cc OSDMap::get_min_compat_client. */
import { FEATURE, hasFeature } from '#ceph/codec/type/feature.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import type { OsdMap } from './osd-map.ts'
import { clientFeaturesOf } from './used-features.ts'

/** Newest first. Upmaps share their bit with CRUSH_CHOOSE_ARGS, and primary affinities with CRUSH_TUNABLES3. */
const RELEASE_BY_FEATURE: readonly (readonly [mask: bigint, release: number])[] = [
  [FEATURE.CRUSH_MSR, RELEASE.squid],
  [FEATURE.SERVER_REEF, RELEASE.reef],
  [FEATURE.CRUSH_CHOOSE_ARGS, RELEASE.luminous],
  [FEATURE.CRUSH_TUNABLES5, RELEASE.jewel],
  [FEATURE.CRUSH_V4, RELEASE.hammer],
  [FEATURE.CRUSH_TUNABLES3, RELEASE.firefly],
  [FEATURE.OSD_CACHEPOOL, RELEASE.firefly],
  [FEATURE.CRUSH_TUNABLES2, RELEASE.dumpling],
  [FEATURE.OSDHASHPSPOOL, RELEASE.dumpling],
]

/** The oldest release whose clients understand everything that `map` uses. */
export const minCompatClient = (map: OsdMap): number =>
  RELEASE_BY_FEATURE.find(([mask]) => hasFeature(clientFeaturesOf(map), mask))?.[1] ?? RELEASE.argonaut
