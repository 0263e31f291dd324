/** `osd crush rule create-replicated <name> <root> <type> [<class>]`. */
import { serviceCommand } from '#service/command/command.ts'
import { addReplicatedRule } from '../replicated-rule.ts'

export const crushRuleCreateReplicated = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush rule create-replicated name=name,type=CephString,goodchars=[A-Za-z0-9-_.] name=root,type=CephString,goodchars=[A-Za-z0-9-_.] name=type,type=CephString,goodchars=[A-Za-z0-9-_.] name=class,type=CephString,goodchars=[A-Za-z0-9-_.],req=false',
  help: 'create crush rule <name> for replicated pool to start from <root>, replicate across buckets of type <type>, use devices of type <class> (ssd or hdd)',
  module: 'osd',
  perms: 'rw',
  update: addReplicatedRule,
})
