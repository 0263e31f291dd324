/** `config get <who> [name]`. Source: ceph src/mon/ConfigMonitor.cc ConfigMonitor::preprocess_command. */
import { finishWork } from '#base/work.ts'
import { parseEntityName, ENTITY_TYPE, type EntityName } from '#ceph/codec/type/entity-name.ts'
import { optionNameOf } from '#ceph/config/conf-file.ts'
import { type Option } from '#ceph/config/option.ts'
import { defaultValue, printOptionValue } from '#ceph/config/option-value.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, formatted, output } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { entityConfig, type EntityValue, NO_LOCATION, entityLocationOf } from '../entity-config.ts'
import { findOption, hasFlag, isRuntime, unknownOption } from '../known-option.ts'
import { maskJson, printValues } from '../print.ts'
import { specialOptionError } from './set.ts'

export const configGet = serviceCommand({
  service: 'config',
  signature:
    'config get name=who,type=CephString name=key,type=CephString,req=False,until=17 name=key,type=CephString,req=false,since=18',
  help: 'Show configuration option(s) for an entity',
  module: 'config',
  perms: 'r',
  query: (context, _request, command) => {
    const { key } = command.args
    const who = command.args.who.trim()
    const entity = parseEntityName(who) ?? parseEntityName(`${who}.`)
    if (entity === undefined) return failed(ERRNO.EINVAL, `unrecognized entity '${who}'`)
    const values = valuesOf(context, entity, who)
    if (key !== undefined) return singleValueReply(context, entity, values, optionNameOf(key))
    const rows = [...values.values()]
    return formatted(
      command,
      () => new Map(rows.map((row) => [row.name, rowJson(context, row)])),
      () =>
        finishWork(
          printValues(
            context,
            rows.map((row) => [row.section, row]),
          ),
        ),
    )
  },
})

// Differs (output): `config get osd`, without an OSD id, ignores values that are limited to a device class. Ceph applies the
// device class of osd.0.
const valuesOf = (context: Context, entity: EntityName, who: string): ReadonlyMap<string, EntityValue> => {
  const { crush } = context.services.osdmap.map
  const placement =
    entity.type === ENTITY_TYPE.osd
      ? entityLocationOf(crush, who, Number.parseInt(entity.id, 10))
      : NO_LOCATION
  return entityConfig(context.services.config.map, crush, entity, placement)
}

// Differs (output): `config get WHO` shows each value with its own section, mask and flags. Ceph 20.2.4 shows the section, mask and flags
// of other options.
const rowJson = (context: Context, { value, section, mask, name }: EntityValue) => ({
  value,
  section,
  mask: maskJson(mask),
  can_update_at_runtime: isRuntime(findOption(context, name) ?? unknownOption(name)),
})

const singleValueReply = (
  context: Context,
  entity: EntityName,
  values: ReadonlyMap<string, EntityValue>,
  name: string,
): CommandReply => {
  const option = findOption(context, name)
  if (option === undefined) return failed(ERRNO.ENOENT, `unrecognized key '${name}'`)
  if (name === 'fsid') return output(`${context.fsid}\n`)
  if (hasFlag(option, 'no_mon_update')) return specialOptionError(name)
  const value = values.get(name)?.value ?? defaultText(option, entity)
  return output(`${value}\n`)
}

// Prints the option's default for this entity type; a client's default may differ from a daemon's.
const defaultText = (option: Option, { type }: EntityName): string => {
  const { daemonDefault: _, ...clientOption } = option
  return printOptionValue(defaultValue(type === ENTITY_TYPE.client ? clientOption : option))
}
