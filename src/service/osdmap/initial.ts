/** The first epoch of a new cluster. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::create_initial. */
import * as E from 'fp-ts/lib/Either.js'
import { invariant, expectDefined } from '#base/assert.ts'
import { itemsInBytes, type Work } from '#base/work.ts'
import { releaseOfName } from '#ceph/codec/type/release.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { osdMapBytes, packedOsdMapOf } from '#ceph/map/osd-map/codec.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import { initialOsdMap } from '#ceph/map/osd-map/initial.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Context } from '../contract.ts'
import { DEFAULT_PROFILE_OPTION } from './erasure/default-profile.ts'
import { parseProfile } from './erasure/erasure-profile.ts'
import { createPending, ratioOption, withInc } from './pending.ts'
import type { OsdmapPending } from './state.ts'

/** The map of epoch 1, built from the options and, if given, from `seed`, the osdmap that was passed to mkfs. */
const initialMap = (context: Context, seed?: OsdMap): OsdMap => {
  const { options } = context
  const minCompatClient = options.string('mon_osd_initial_require_min_compat_client')
  const initialOptions = {
    release: context.release,
    failureDomain: options.int('osd_crush_chooseleaf_type'),
    fullRatio: ratioOption(options, 'mon_osd_full_ratio'),
    backfillfullRatio: ratioOption(options, 'mon_osd_backfillfull_ratio'),
    nearfullRatio: ratioOption(options, 'mon_osd_nearfull_ratio'),
    // If the option is invalid, the map has no default profile, and `osd pool create` reports the error.
    erasureCodeProfile: E.toUnion(
      E.mapLeft(() => undefined)(parseProfile(options.string(DEFAULT_PROFILE_OPTION))),
    ),
  }
  return {
    ...initialOsdMap(context.fsid, utimeOfMs(context.now), initialOptions, seed),
    requireMinCompatClient: expectDefined(
      releaseOfName(minCompatClient),
      `a release in mon_osd_initial_require_min_compat_client, which is ${minCompatClient}`,
    ),
  }
}

/** The pending change that creates the map: the first incremental contains a full map. */
export const createInitial = (context: Context): OsdmapPending => {
  const firstPending = withInc(createPending(context), { fullmap: osdMapBytes(initialMap(context)) })
  const prepared = context.store.get('mkfs', 'osdmap')
  return prepared === undefined ? firstPending : { ...firstPending, prepared }
}

/** The pending incremental, with the map that was passed to `--mkfs --osdmap FILE`. mkfs has checked that the map can be decoded. */
export function* withMkfsOsdMap(context: Context, { inc, prepared }: OsdmapPending): Work<Incremental> {
  if (prepared === undefined) return inc
  yield itemsInBytes(prepared.length)
  const seed = packedOsdMapOf(prepared)
  invariant(E.isRight(seed), 'mkfs/osdmap in the store is not an osdmap')
  yield itemsInBytes(prepared.length)
  const fullmap = osdMapBytes(initialMap(context, seed.right))
  return { ...inc, fullmap }
}
