/** `config rm <who> <name>`. Source: ceph src/mon/ConfigMonitor.cc ConfigMonitor::prepare_command. */
import { optionNameOf } from '#ceph/config/conf-file.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done } from '#service/command/reply.ts'
import {
  configKey,
  type ConfigMap,
  type ConfigTarget,
  parseTarget,
  printMask,
  sectionNamed,
  parseTrimmedTarget,
} from '../config-map.ts'
import { prepareChanges } from '../prepare.ts'
import { unrecognizedTargetError } from './set.ts'

const hasValue = (map: ConfigMap, { section, mask }: ConfigTarget, name: string): boolean =>
  sectionNamed(map, section).some((one) => one.name === name && printMask(one.mask) === printMask(mask))

export const configRm = serviceCommand({
  service: 'config',
  signature: 'config rm name=who,type=CephString name=name,type=CephString',
  help: 'Clear a configuration option for one or more entities',
  module: 'config',
  perms: 'rw',
  update: (context, pendings, request, { args: { who, name: rawName } }) => {
    const name = optionNameOf(rawName)
    // A Ceph monitor before 20.2.3 may have stored the target without trimming its white space.
    const asWritten = parseTarget(who)
    const isStored = asWritten !== undefined && hasValue(context.services.config.map, asWritten, name)
    const target = isStored ? asWritten : parseTrimmedTarget(who)
    if (target === undefined) return replied(request, unrecognizedTargetError(who))
    const changes = new Map([[configKey(target, name), undefined]])
    return prepareChanges(context, pendings, request, changes, done())
  },
})
