/** `osd dump [<epoch>]`: the whole osdmap. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { osdMapDump } from '#ceph/map/osd-map/dump.ts'
import { printOsdMap } from '#ceph/map/osd-map/dump-plain.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longLines } from '#service/command/long-reply.ts'
import { cacheReplyPerMap, withMapOfEpoch } from '../epoch-map.ts'

export const osdDump = serviceCommand({
  service: 'osdmap',
  signature: 'osd dump name=epoch,type=CephInt,range=0,req=false',
  help: 'print summary of OSD map',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) =>
    withMapOfEpoch(context, command.args.epoch, (map) =>
      cacheReplyPerMap(
        map,
        command,
        () => longLines(command, osdMapDump(map, context.release), printOsdMap(map, context.release)),
        context.release,
      ),
    ),
})
