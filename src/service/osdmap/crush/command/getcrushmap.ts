/** `osd getcrushmap [<epoch>]`: the encoded CRUSH map. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { crushMapBytes } from '../../../../map/crush/codec.ts'
import { serviceCommand } from '../../../command.ts'
import { output } from '../../../reply.ts'
import { withMapOfEpoch } from '../../epoch-map.ts'

export const osdGetcrushmap = serviceCommand({
  service: 'osdmap',
  signature: 'osd getcrushmap name=epoch,type=CephInt,range=0,req=false',
  help: 'get CRUSH map',
  module: 'osd',
  perms: 'r',
  query: (context, _request, { args: { epoch } }) =>
    withMapOfEpoch(context, epoch, (map) => output(crushMapBytes(map.crush), map.crushVersion.toString())),
})
