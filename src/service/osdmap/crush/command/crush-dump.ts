/** `osd crush dump`: the whole CRUSH map as JSON. */
import { crushMapJson } from '#ceph/map/crush/dump.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longReply, longStructured } from '#service/command/long-reply.ts'

export const crushDump = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush dump',
  help: 'dump crush map',
  module: 'osd',
  perms: 'r',
  query: ({ services, release }, _request, command) =>
    longReply(longStructured(command, crushMapJson(services.osdmap.map.crush, release), '\n')),
})
