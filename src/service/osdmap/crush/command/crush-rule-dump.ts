/** `osd crush rule dump [<name>]`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { ERRNO } from '#ceph/errno.ts'
import { crushRuleJson, crushRulesJson } from '#ceph/map/crush/dump.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed } from '#service/command/reply.ts'
import { alwaysJson } from '#service/osdmap/output.ts'
import { ruleIdOfName } from '../crush-rule-start.ts'

export const crushRuleDump = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush rule dump name=name,type=CephString,goodchars=[A-Za-z0-9-_.],req=false',
  help: 'dump crush rule <name> (default all)',
  module: 'osd',
  perms: 'r',
  query: ({ services, release }, _request, command) => {
    const { crush } = services.osdmap.map
    const { name = '' } = command.args
    if (name === '') return alwaysJson(command, crushRulesJson(crush, release), '\n')
    const id = ruleIdOfName(crush, name)
    const rule = id === undefined ? undefined : crush.rules[id]
    return id === undefined || rule === undefined
      ? failed(ERRNO.ENOENT, `unknown crush rule '${name}'`)
      : alwaysJson(command, crushRuleJson(crush, id, rule, release), '\n')
  },
})
