/** `osd getcrushmap [<epoch>]`: the encoded CRUSH map. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { toBytes } from '#ceph/codec/writer.ts'
import { encodeCrushMap } from '#ceph/map/crush/codec.ts'
import { withSizesOfRelease } from '#ceph/map/crush/rule-edit.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { output } from '#service/command/reply.ts'
import { withMapOfEpoch } from '#service/osdmap/epoch-map.ts'

export const osdGetcrushmap = serviceCommand({
  service: 'osdmap',
  signature: 'osd getcrushmap name=epoch,type=CephInt,range=0,req=false',
  help: 'get CRUSH map',
  module: 'osd',
  perms: 'r',
  query: (context, _request, { args: { epoch } }) =>
    withMapOfEpoch(context, epoch, ({ crush, crushVersion }) => {
      const { release } = context
      const bytes = toBytes((w) =>
        encodeCrushMap(w, withSizesOfRelease(crush, release), release >= SINCE.msrRules),
      )
      return output(bytes, crushVersion.toString())
    }),
})
