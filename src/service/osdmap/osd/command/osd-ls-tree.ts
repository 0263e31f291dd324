/**
 * `osd ls-tree <name>`: ids of the OSDs below a bucket, if they exist in the newest map.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command.
 */
import { ERRNO } from '#ceph/errno.ts'
import { devicesUnder, itemIdOfName } from '#ceph/map/crush/location.ts'
import { osdExists } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed } from '#service/command/reply.ts'
import { withMapOfEpoch } from '#service/osdmap/epoch-map.ts'
import { linesOutput } from '#service/osdmap/output.ts'

export const osdLsTree = serviceCommand({
  service: 'osdmap',
  signature: 'osd ls-tree name=epoch,type=CephInt,range=0,req=false name=name,type=CephString,req=true',
  help: 'show OSD ids under bucket <name> in the CRUSH map',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) => {
    const { name, epoch } = command.args
    return withMapOfEpoch(context, epoch, ({ crush }) => {
      const bucket = itemIdOfName(crush, name)
      if (bucket === undefined) return failed(ERRNO.ENOENT, `"${name}" does not exist`)
      const osds = devicesUnder(crush, bucket).filter((osd) => osdExists(context.services.osdmap.map, osd))
      return linesOutput(
        command,
        () => osds,
        () => osds.join('\n'),
      )
    })
  },
})
