/** `osd stat`: the OSD counts and flags of the osdmap. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { serviceCommand } from '#service/command/command.ts'
import { linesOrJson } from '../output.ts'
import { osdMapSummaryJson, printOsdMapSummary } from '../summary.ts'

export const osdStat = serviceCommand({
  service: 'osdmap',
  signature: 'osd stat',
  help: 'print summary of OSD map',
  module: 'osd',
  perms: 'r',
  query: ({ services, now }, _request, command) => {
    const { map } = services.osdmap
    return linesOrJson(
      command,
      () => osdMapSummaryJson(map),
      () => printOsdMapSummary(map, now, '', true),
    )
  },
})
