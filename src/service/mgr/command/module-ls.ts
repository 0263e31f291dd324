/** `mgr module ls`. Source: ceph src/mon/MgrMonitor.cc preprocess_command. */
import { byBytes } from '#base/ordered.ts'
import { printTable } from '#base/text-table.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { output, prettyOutput, wantsJson } from '#service/command/reply.ts'
import { moduleJson } from '../mgr-map-json.ts'
import { alwaysOnModules } from '../modules.ts'

const COLUMNS = [
  { heading: 'MODULE', align: 'left' },
  { heading: '', align: 'left' },
] as const

export const mgrModuleLs = serviceCommand({
  service: 'mgr',
  signature: 'mgr module ls',
  help: 'list active mgr modules',
  module: 'mgr',
  perms: 'r',
  query: ({ services, release }, _request, command) => {
    const { map } = services.mgr
    const alwaysOn = alwaysOnModules(map)
    const enabled = [...map.modules].filter((name) => !alwaysOn.has(name)).sort(byBytes)
    const disabled = map.availableModules.filter((m) => !map.modules.has(m.name) && !alwaysOn.has(m.name))
    const forcedOff = map.control?.forceDisabledModules ?? new Set<string>()
    if (release >= SINCE.moduleTable && !wantsJson(command))
      return output(
        printTable(COLUMNS, [
          ...[...alwaysOn]
            .sort(byBytes)
            .map((name) => [
              name,
              forcedOff.has(name) ? 'off (always on but force-disabled)' : 'on (always on)',
            ]),
          ...enabled.map((name) => [name, 'on']),
          ...disabled.map(({ name }) => [name, '-']),
        ]),
      )
    return prettyOutput(command, {
      always_on_modules: [...alwaysOn].sort(byBytes),
      ...(release >= SINCE.forceDisabledModules
        ? { force_disabled_modules: [...forcedOff].sort(byBytes) }
        : {}),
      enabled_modules: enabled,
      disabled_modules: disabled.map(moduleJson),
    })
  },
})
