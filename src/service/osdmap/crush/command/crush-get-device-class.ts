/** `osd crush get-device-class <id>…`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { ERRNO } from '#ceph/errno.ts'
import { classOfItem } from '#ceph/map/crush/tree.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed } from '#service/command/reply.ts'
import { parseOsdId } from '#service/osdmap/osd/osd-id.ts'
import { linesOrJson } from '#service/osdmap/output.ts'

export const crushGetDeviceClass = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush get-device-class name=ids,type=CephString,n=N',
  help: 'get classes of specified osd(s) <id> [<id>...]',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const { crush } = services.osdmap.map
    const { ids } = command.args
    const invalidId = ids.find((id) => parseOsdId(id) === undefined)
    if (invalidId !== undefined) return failed(ERRNO.EINVAL, `unable to parse osd id:'${invalidId}'`)
    const osds = [...new Set(ids.flatMap((id) => parseOsdId(id) ?? []))].sort((a, b) => a - b)
    const classes = osds.map((osd) => [osd, classOfItem(crush, osd) ?? ''] as const)
    const [firstEntry] = classes
    const printPlain = (): string =>
      classes.length === 1 && firstEntry !== undefined
        ? firstEntry[1]
        : classes.map(([osd, name]) => `osd.${osd} ${name}`).join('\n')
    return linesOrJson(
      command,
      () => classes.map(([osd, device_class]) => ({ osd, device_class })),
      printPlain,
    )
  },
})
