/** `config ls`: lists the names of all options. Source: ceph src/mon/ConfigMonitor.cc ConfigMonitor::preprocess_command. */
import { optionsForRelease } from '#ceph/config/option.ts'
import { serviceCommand } from '#service/command/command.ts'
import { formatted } from '#service/command/reply.ts'
import { moduleOptionNames } from '../known-option.ts'

export const configLs = serviceCommand({
  service: 'config',
  signature: 'config ls',
  help: 'List available configuration options',
  module: 'config',
  perms: 'r',
  query: (context, _request, command) => {
    // Debug levels can be set but are not listed.
    const listedOptions = [...optionsForRelease(context.release).values()].filter(
      ({ subsystem }) => subsystem !== true,
    )
    const names = [...listedOptions.map(({ name }) => name), ...moduleOptionNames(context)]
    return formatted(
      command,
      () => names,
      () => names.map((name) => `${name}\n`).join(''),
    )
  },
})
