/** `osd erasure-code-profile ls`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { byBytes } from '#base/ordered.ts'
import { serviceCommand } from '#service/command/command.ts'
import { formatWithSuffix } from '#service/osdmap/output.ts'

export const erasureCodeProfileLs = serviceCommand({
  service: 'osdmap',
  signature: 'osd erasure-code-profile ls',
  help: 'list all erasure code profiles',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const names = [...services.osdmap.map.erasureCodeProfiles.keys()].sort(byBytes)
    return formatWithSuffix(
      command,
      () => names,
      () => names.map((name) => `${name}\n`).join(''),
      '\n',
    )
  },
})
