/** `mds stat`. Source: ceph src/mon/MDSMonitor.cc preprocess_command, dump_info. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { serviceCommand } from '#service/command/command.ts'
import { formatted, streamed } from '#service/command/reply.ts'
import { visibleFsMap } from '../fs-access.ts'
import { fsMapJson } from '../fs-map-text.ts'
import { mdsSummary } from '../summary.ts'

export const mdsStat = serviceCommand({
  service: 'mdsmap',
  signature: 'mds stat',
  help: 'show MDS status',
  module: 'mds',
  perms: 'r',
  flags: COMMAND_FLAG.hidden,
  query: ({ services, release }, { session }, command) => {
    const { firstCommitted, lastCommitted } = services.mdsmap
    const map = visibleFsMap(services.mdsmap.map, session)
    return streamed(
      formatted(
        command,
        () => ({
          fsmap: fsMapJson(map, release),
          mdsmap_first_committed: firstCommitted,
          mdsmap_last_committed: lastCommitted,
        }),
        () => mdsSummary(map),
      ),
    )
  },
})
