/** `osd crush weight-set dump`. */
import { chooseArgsJson } from '#ceph/map/crush/dump.ts'
import { serviceCommand } from '#service/command/command.ts'
import { alwaysJson } from '#service/osdmap/output.ts'

export const crushWeightSetDump = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush weight-set dump',
  help: 'dump crush weight sets',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => alwaysJson(command, chooseArgsJson(services.osdmap.map.crush)),
})
