/** `osd crush rm <name> [<ancestor>]`, and `remove`, its old name. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { serviceCommand } from '#service/command/command.ts'
import { createRemoveHandler } from '../remove-item.ts'

export const crushRm = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush rm name=name,type=CephString,goodchars=[A-Za-z0-9-_.] name=ancestor,type=CephString,req=false,goodchars=[A-Za-z0-9-_.]',
  help: 'remove <name> from crush map (everywhere, or just at <ancestor>)',
  module: 'osd',
  perms: 'rw',
  update: createRemoveHandler(false),
})

export const crushRemove = {
  ...crushRm,
  signature:
    'osd crush remove name=name,type=CephString,goodchars=[A-Za-z0-9-_.] name=ancestor,type=CephString,req=false,goodchars=[A-Za-z0-9-_.]',
  help: 'remove <name> from crush map (everywhere, or just at <ancestor>)',
  flags: COMMAND_FLAG.deprecated,
}
