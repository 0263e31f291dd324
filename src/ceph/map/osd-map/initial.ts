/**
 * Creates the first OSDMap of a cluster.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::create_initial.
 */
import { RELEASE } from '#ceph/codec/type/release.ts'
import type { Utime } from '#ceph/codec/type/utime.ts'
import { defaultCrushMap } from '../crush/default-map.ts'
import { ANY_SIZE } from '../crush/rule-edit.ts'
import { SINCE } from '../release-rule.ts'
import { OSDMAP_FLAG } from './constant.ts'
import { emptyOsdMap, type OsdMap } from './osd-map.ts'

/** Options that affect the first map; the defaults are Ceph's. */
interface InitialOsdMapOptions {
  /** The cluster's release, which also becomes require_osd_release. */
  readonly release: number
  /** The CRUSH type over which the default rule spreads replicas (osd_crush_chooseleaf_type). */
  readonly failureDomain: number
  readonly fullRatio: number
  readonly backfillfullRatio: number
  readonly nearfullRatio: number
  /** osd_pool_default_erasure_code_profile, if it is valid. */
  readonly erasureCodeProfile: ReadonlyMap<string, string> | undefined
}

export const INITIAL_OSD_MAP_OPTIONS: InitialOsdMapOptions = {
  release: RELEASE.pacific,
  failureDomain: 1,
  fullRatio: 0.95,
  backfillfullRatio: 0.9,
  nearfullRatio: 0.85,
  erasureCodeProfile: new Map([
    ['k', '2'],
    ['m', '2'],
    ['plugin', 'jerasure'],
    ['technique', 'reed_sol_van'],
  ]),
}

/** Creates epoch 1 from `seed`, the map that was passed to mkfs. Without a seed, it has no OSDs, no pools and the default CRUSH map. */
export const initialOsdMap = (
  fsid: string,
  now: Utime,
  options = INITIAL_OSD_MAP_OPTIONS,
  seed?: OsdMap,
): OsdMap => ({
  ...(seed ?? {
    ...emptyOsdMap(
      defaultCrushMap(options.failureDomain, options.release >= SINCE.rulesForAnySize ? ANY_SIZE : undefined),
    ),
    erasureCodeProfiles: new Map(
      options.erasureCodeProfile === undefined ? [] : [['default', options.erasureCodeProfile]],
    ),
  }),
  fsid,
  epoch: 1,
  created: now,
  modified: now,
  flags:
    (seed?.flags ?? 0) |
    OSDMAP_FLAG.SORTBITWISE |
    OSDMAP_FLAG.RECOVERY_DELETES |
    OSDMAP_FLAG.PURGED_SNAPDIRS |
    OSDMAP_FLAG.PGLOG_HARDLIMIT,
  fullRatio: Math.fround(options.fullRatio),
  backfillfullRatio: Math.fround(options.backfillfullRatio),
  nearfullRatio: Math.fround(options.nearfullRatio),
  requireMinCompatClient: RELEASE.luminous,
  requireOsdRelease: options.release,
})
