/** `osd erasure-code-profile get`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed } from '#service/command/reply.ts'
import { formatWithSuffix } from '#service/osdmap/output.ts'

export const erasureCodeProfileGet = serviceCommand({
  service: 'osdmap',
  signature: 'osd erasure-code-profile get name=name,type=CephString,goodchars=[A-Za-z0-9-_.]',
  help: 'get erasure code profile <name>',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const { name } = command.args
    const profile = services.osdmap.map.erasureCodeProfiles.get(name)
    if (profile === undefined) return failed(ERRNO.ENOENT, `unknown erasure code profile '${name}'`)
    const entries = sortedEntries(profile, byBytes)
    return formatWithSuffix(
      command,
      () => new Map(entries),
      () => entries.map(([key, value]) => `${key}=${value}\n`).join(''),
      '\n',
    )
  },
})
