/** `config dump`. Source: ceph src/mon/ConfigMonitor.cc ConfigMonitor::preprocess_command. */
import type { JsonRecord } from '#base/json.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { mapItems } from '#base/work.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longFormatted } from '#service/command/long-reply.ts'
import type { Context } from '#service/contract.ts'
import { type ConfigMap, type MaskedValue, printMask } from '../config-map.ts'
import { findOption, isRuntime, unknownOption } from '../known-option.ts'
import { maskJson, printValues, type SectionRow } from '../print.ts'

// Only the sections of these entity types are shown, in this order.
const TYPES = ['mon', 'mgr', 'osd', 'mds', 'client'] as const

export const configDump = serviceCommand({
  service: 'config',
  signature: 'config dump',
  help: 'Show all configuration option(s)',
  module: 'mon',
  perms: 'r',
  query: (context, _request, command) => {
    const rows = rowsOf(context.services.config.map)
    const isIndented = context.release < SINCE.flatConfigDump
    return longFormatted(
      command,
      mapItems(rows, ([section, value]) => valueJson(context, section, value)),
      printValues(
        context,
        rows.map(([section, value]) => [isIndented ? indentSection(section) : section, value]),
      ),
    )
  },
})

const rowsOf = ({ global, byType, byId }: ConfigMap): readonly SectionRow[] => {
  const rows = (section: string, values: readonly MaskedValue[]): readonly SectionRow[] =>
    values.map((value) => [section, value])
  const ids = sortedEntries(byId, byBytes)
  return [
    ...rows('global', global),
    ...TYPES.flatMap((type) => [
      ...rows(type, byType.get(type) ?? []),
      ...ids.filter(([id]) => id.startsWith(type)).flatMap(([id, values]) => rows(id, values)),
    ]),
  ]
}

const indentSection = (section: string): string =>
  section === 'global' ? section : section.includes('.') ? `    ${section}` : `  ${section}`

const valueJson = (context: Context, section: string, { name, value, mask }: MaskedValue): JsonRecord => {
  const option = findOption(context, name) ?? unknownOption(name)
  return {
    section,
    name,
    value,
    level: option.level,
    can_update_at_runtime: isRuntime(option),
    mask: printMask(mask),
    ...maskJson(mask),
  }
}
