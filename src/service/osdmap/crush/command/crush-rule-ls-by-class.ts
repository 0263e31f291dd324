/** `osd crush rule ls-by-class <class>`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { ERRNO } from '#ceph/errno.ts'
import { type CrushMap, RULE_OP } from '#ceph/map/crush/crush-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed } from '#service/command/reply.ts'
import { namesOutput } from '#service/osdmap/output.ts'

// Differs (accepts): `osd crush rule ls-by-class` works after the root of a rule with a class was renamed; Ceph replies with ENOENT.
export const crushRuleLsByClass = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush rule ls-by-class name=class,type=CephString,goodchars=[A-Za-z0-9-_.]',
  help: 'list all crush rules that reference the same <class>',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const { crush } = services.osdmap.map
    const { class: name } = command.args
    if (name === '') return failed(ERRNO.EINVAL, 'no class specified')
    return [...crush.classNames.values()].includes(name)
      ? namesOutput(command, rulesOfClass(crush, name))
      : failed(ERRNO.ENOENT, `failed to get rules by class '${name}'`)
  },
})

// Returns the names of the rules with a `take` step for one of the class's shadow buckets, whose names end with `~CLASS`.
const rulesOfClass = (crush: CrushMap, deviceClass: string): readonly string[] =>
  crush.rules.flatMap((rule, id) =>
    rule?.steps.some(
      ({ op, arg1 }) =>
        op === RULE_OP.take && crush.itemNames.get(arg1)?.endsWith(`~${deviceClass}`) === true,
    ) === true
      ? [crush.ruleNames.get(id) ?? '']
      : [],
  )
