/**
 * `osd ls [<epoch>]`: OSD ids. As in Ceph, they always come from the newest map, but `epoch` must exist.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command.
 */
import { lazyWork } from '#base/work.ts'
import { osdIds } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longLines } from '#service/command/long-reply.ts'
import { withMapOfEpoch } from '#service/osdmap/epoch-map.ts'

export const osdLs = serviceCommand({
  service: 'osdmap',
  signature: 'osd ls name=epoch,type=CephInt,range=0,req=false',
  help: 'show all OSD ids',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) =>
    withMapOfEpoch(context, command.args.epoch, () => {
      const ids = osdIds(context.services.osdmap.map)
      return longLines(
        command,
        lazyWork(() => ids),
        lazyWork(() => ids.join('\n')),
      )
    }),
})
