/**
 * `osd getmaxosd`: max_osd, the number of OSD ids that the map has room for.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command.
 */
import { serviceCommand } from '#service/command/command.ts'
import { linesOrJson } from '../output.ts'

export const osdGetmaxosd = serviceCommand({
  service: 'osdmap',
  signature: 'osd getmaxosd',
  help: 'show largest OSD id',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const { epoch, osds } = services.osdmap.map
    return linesOrJson(
      command,
      () => ({ epoch, max_osd: osds.length }),
      () => `max_osd = ${osds.length} in epoch ${epoch}`,
    )
  },
})
