/**
 * `mds compat show`: prints the compat set that new file systems start with.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::preprocess_command.
 */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { serviceCommand } from '#service/command/command.ts'
import { formatted, streamed } from '#service/command/reply.ts'
import { compatJson, printCompat } from '../compat-text.ts'

export const mdsCompatShow = serviceCommand({
  service: 'mdsmap',
  signature: 'mds compat show',
  help: 'show mds compatibility settings',
  module: 'mds',
  perms: 'r',
  flags: COMMAND_FLAG.deprecated,
  query: ({ services }, _request, command) => {
    const { defaultCompat } = services.mdsmap.map
    return streamed(
      formatted(
        command,
        () => compatJson(defaultCompat),
        () => printCompat(defaultCompat),
      ),
    )
  },
})
