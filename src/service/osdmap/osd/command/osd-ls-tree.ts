/**
 * `osd ls-tree <name>`: ids of the OSDs below a bucket, if they exist in the newest map.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command.
 */
import { devicesUnder, itemIdOfName } from '../../../../map/crush/location.ts'
import { osdExists } from '../../../../map/osd-map/osd-map.ts'
import { serviceCommand } from '../../../command.ts'
import { ERRNO } from '../../../errno.ts'
import { failed } from '../../../reply.ts'
import { withMapOfEpoch } from '../../epoch-map.ts'
import { linesOutput } from '../../output.ts'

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
      const osds = devicesUnder(crush, bucket).filter((osd) => osdExists(context.committed.osdmap.map, osd))
      return linesOutput(
        command,
        () => osds,
        () => osds.join('\n'),
      )
    })
  },
})
