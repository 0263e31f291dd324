/** `osd crush show-tunables`: all tunables, the profile that they match, and the client features that the map requires. */
import { crushTunablesJson } from '#ceph/map/crush/dump.ts'
import { serviceCommand } from '#service/command/command.ts'
import { alwaysJson } from '#service/osdmap/output.ts'

export const crushShowTunables = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush show-tunables',
  help: 'show current crush tunables',
  module: 'osd',
  perms: 'r',
  query: ({ services, release }, _request, command) =>
    alwaysJson(command, crushTunablesJson(services.osdmap.map.crush, release), '\n'),
})
