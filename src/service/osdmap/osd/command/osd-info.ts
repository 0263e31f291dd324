/** `osd info [<id>]`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { mapItems } from '#base/work.ts'
import { ERRNO } from '#ceph/errno.ts'
import { osdJson } from '#ceph/map/osd-map/dump.ts'
import { printOsd, printOsds } from '#ceph/map/osd-map/dump-plain.ts'
import { osdExists, osdIds } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longLines } from '#service/command/long-reply.ts'
import { failed } from '#service/command/reply.ts'
import { linesOutput } from '#service/osdmap/output.ts'

export const osdInfo = serviceCommand({
  service: 'osdmap',
  signature: 'osd info name=id,type=CephOsdName,req=false',
  help: "print osd's {id} information (instead of all osds from map)",
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) => {
    const { id } = command.args
    const { map } = context.services.osdmap
    if (id === undefined)
      return longLines(
        command,
        mapItems(osdIds(map), (osd) => osdJson(map, osd)),
        printOsds(map),
      )
    return osdExists(map, id)
      ? linesOutput(
          command,
          () => osdJson(map, id),
          () => printOsd(map, id),
        )
      : failed(ERRNO.EINVAL, `osd.${id} does not exist`)
  },
})
