/** `osd lspools`: ids and names. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { serviceCommand } from '#service/command/command.ts'
import { linesOutput } from '#service/osdmap/output.ts'

export const osdLspools = serviceCommand({
  service: 'osdmap',
  signature: 'osd lspools',
  help: 'list pools',
  module: 'osd',
  perms: 'r',
  flags: COMMAND_FLAG.deprecated,
  query: ({ services }, _request, command) => {
    const { pools, poolNames } = services.osdmap.map
    const idsAndNames = sortedEntries(pools, byBigint).map(([id]) => [id, poolNames.get(id) ?? ''] as const)
    return linesOutput(
      command,
      () => idsAndNames.map(([poolnum, poolname]) => ({ poolnum, poolname })),
      () => idsAndNames.map(([id, name]) => `${id} ${name}`).join('\n'),
    )
  },
})
