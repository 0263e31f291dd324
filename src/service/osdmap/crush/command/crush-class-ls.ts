/** `osd crush class ls`: lists the device class names, sorted by class id. */
import { byNumber, sortedEntries } from '#base/ordered.ts'
import { serviceCommand } from '#service/command/command.ts'
import { alwaysJson } from '#service/osdmap/output.ts'

export const crushClassLs = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush class ls',
  help: 'list all crush device classes',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) =>
    alwaysJson(
      command,
      sortedEntries(services.osdmap.map.crush.classNames, byNumber).map(([, name]) => name),
    ),
})
