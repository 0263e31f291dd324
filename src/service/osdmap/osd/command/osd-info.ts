/** `osd info [<id>]`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { mapItems } from '../../../../base/work.ts'
import { osdJson } from '../../../../map/osd-map/dump.ts'
import { printOsd, printOsds } from '../../../../map/osd-map/dump-plain.ts'
import { osdExists, osdIds } from '../../../../map/osd-map/osd-map.ts'
import { serviceCommand } from '../../../command.ts'
import { ERRNO } from '../../../errno.ts'
import { longLines } from '../../../long-reply.ts'
import { failed } from '../../../reply.ts'
import { linesOutput } from '../../output.ts'

export const osdInfo = serviceCommand({
  service: 'osdmap',
  signature: 'osd info name=id,type=CephOsdName,req=false',
  help: "print osd's {id} information (instead of all osds from map)",
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) => {
    const { id } = command.args
    const { map } = context.committed.osdmap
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
