/** `osd crush weight-set ls`: lists the pools that have a per-pool weight set, and `(compat)` if the compat weight set exists. */
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { weightSetName } from '#ceph/map/crush/tree.ts'
import { serviceCommand } from '#service/command/command.ts'
import { namesOutput } from '#service/osdmap/output.ts'

export const crushWeightSetLs = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush weight-set ls',
  help: 'list crush weight sets',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const { crush, poolNames } = services.osdmap.map
    return namesOutput(
      command,
      sortedEntries(crush.chooseArgs, byBigint).map(([set]) => weightSetName(set, poolNames)),
    )
  },
})
