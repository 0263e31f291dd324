/** `osd getmap [<epoch>]`: the encoded osdmap. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { serviceCommand } from '#service/command/command.ts'
import { output } from '#service/command/reply.ts'
import { withMapOfEpoch } from '../epoch-map.ts'

export const osdGetmap = serviceCommand({
  service: 'osdmap',
  signature: 'osd getmap name=epoch,type=CephInt,range=0,req=false',
  help: 'get OSD map',
  module: 'osd',
  perms: 'r',
  query: (context, _request, { args: { epoch } }) =>
    withMapOfEpoch(context, epoch, (map, bytes) => output(bytes(), `got osdmap epoch ${map.epoch}`)),
})
