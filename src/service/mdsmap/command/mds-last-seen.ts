/**
 * `mds last-seen`: prints how long ago a daemon was last in the fsmap, based on the maps of the last few minutes.
 *
 * Differs (output): `mds last-seen` also finds a daemon that left the fsmap before the monitor restarted; Ceph replies with ENOENT.
 * Limits: maps up to mon_fsmap_prune_threshold old, at most EPOCHS_MAX epochs back.
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::preprocess_command.
 * Differs (refuses): `mds last-seen` searches only the last 100 epochs. Ceph searches all epochs within mon_fsmap_prune_threshold.
 */
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { msOfUtime } from '#ceph/codec/type/utime.ts'
import { ERRNO } from '#ceph/errno.ts'
import { decodeFsMap, type FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { findDaemonByName } from '#ceph/map/fs-map/fs-map-query.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, formatted, streamed } from '#service/command/reply.ts'
import type { Context } from '#service/contract.ts'
import { visibleFsMap } from '../fs-access.ts'
import { mdsInfoJson } from '../mds-map-text.ts'

const EPOCHS_MAX = 100

export const mdsLastSeen = serviceCommand({
  service: 'mdsmap',
  since: RELEASE.squid,
  signature: 'mds last-seen name=id,type=CephString,req=true',
  help: 'fetch metadata for mds <id>',
  module: 'mds',
  perms: 'r',
  query: (context, { session }, command) => {
    const { id: name } = command.args
    // A daemon was last seen when the first map without it was created.
    let seconds = 0
    for (const map of recentMaps(context)) {
      const info = findDaemonByName(visibleFsMap(map, session), name)
      const text = `${seconds}s`
      if (info !== undefined)
        return streamed(
          formatted(
            command,
            () => ({ info: mdsInfoJson(info), 'last-seen': text, epoch: map.epoch }),
            () => `${text}\n`,
          ),
        )
      if (map.btime !== undefined)
        seconds = Math.max(0, Math.floor((context.now - msOfUtime(map.btime)) / 1000))
    }
    return failed(ERRNO.ENOENT, `mds ${name} not found in recent FSMaps`)
  },
})

/** The recent FSMaps, newest first. */
function* recentMaps({ services, store, now, options }: Context): Generator<FsMap> {
  const { map: newest, firstCommitted } = services.mdsmap
  const ageMsMax = options.ms('mon_fsmap_prune_threshold')
  const oldest = Math.max(Number(firstCommitted), newest.epoch - EPOCHS_MAX)
  for (let epoch = newest.epoch; epoch >= oldest; epoch--) {
    const bytes = store.get('mdsmap', String(epoch))
    const map = bytes === undefined ? undefined : decodeFrom(decodeFsMap, bytes)
    if (map === undefined || E.isLeft(map)) return
    yield map.right
    const { btime } = map.right
    if (btime === undefined || now - msOfUtime(btime) > ageMsMax) return
  }
}
