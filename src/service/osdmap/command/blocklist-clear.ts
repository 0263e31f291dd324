/** `osd blocklist clear`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { sortedEntries } from '#base/ordered.ts'
import { byAddrKey } from '#ceph/codec/type/addr-key.ts'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done, prepared } from '#service/command/reply.ts'
import { withInc } from '../pending.ts'

export const blocklistClear = serviceCommand({
  service: 'osdmap',
  signature: 'osd blocklist clear',
  help: 'clear all blocklisted clients',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request) => {
    const { map } = context.services.osdmap
    const addrsOf = (list: typeof map.blocklist) => sortedEntries(list, byAddrKey).map(([key]) => key)
    const osdmap = withInc(pendings.osdmap, {
      oldBlocklist: addrsOf(map.blocklist),
      oldRangeBlocklist: addrsOf(map.rangeBlocklist),
    })
    return prepared(request, { osdmap }, done(' removed all blocklist entries'))
  },
})

export const blacklistClear = {
  ...blocklistClear,
  signature: 'osd blacklist clear',
  help: 'clear all blacklisted clients',
  flags: COMMAND_FLAG.deprecated,
}
