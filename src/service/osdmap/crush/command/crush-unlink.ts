/** `osd crush unlink <name> [<ancestor>]`. */
import { serviceCommand } from '#service/command/command.ts'
import { createRemoveHandler } from '../remove-item.ts'

export const crushUnlink = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush unlink name=name,type=CephString,goodchars=[A-Za-z0-9-_.] name=ancestor,type=CephString,req=false,goodchars=[A-Za-z0-9-_.]',
  help: 'unlink <name> from crush map (everywhere, or just at <ancestor>)',
  module: 'osd',
  perms: 'rw',
  update: createRemoveHandler(true),
})
