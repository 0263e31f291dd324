/** `osd crush rule create-simple <name> <root> <type> [firstn|indep]`. */
import { serviceCommand } from '#service/command/command.ts'
import { addReplicatedRule } from '../replicated-rule.ts'

export const crushRuleCreateSimple = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush rule create-simple name=name,type=CephString,goodchars=[A-Za-z0-9-_.] name=root,type=CephString,goodchars=[A-Za-z0-9-_.] name=type,type=CephString,goodchars=[A-Za-z0-9-_.] name=mode,type=CephChoices,strings=firstn|indep,req=false',
  help: 'create crush rule <name> to start from <root>, replicate across buckets of type <type>, using a choose mode of <firstn|indep> (default firstn; indep best for erasure pools)',
  module: 'osd',
  perms: 'rw',
  update: addReplicatedRule,
})
