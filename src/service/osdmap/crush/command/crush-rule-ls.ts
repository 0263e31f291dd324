/** `osd crush rule ls`, and `rule list`, its old name. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { serviceCommand } from '#service/command/command.ts'
import { namesOutput } from '#service/osdmap/output.ts'

export const crushRuleLs = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush rule ls',
  help: 'list crush rules',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const { ruleNames, rules } = services.osdmap.map.crush
    return namesOutput(
      command,
      rules.flatMap((rule, id) => (rule === undefined ? [] : [ruleNames.get(id) ?? ''])),
    )
  },
})

export const crushRuleList = {
  ...crushRuleLs,
  signature: 'osd crush rule list',
  help: 'list crush rules',
  flags: COMMAND_FLAG.deprecated,
}
