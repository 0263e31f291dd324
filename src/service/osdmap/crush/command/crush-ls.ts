/** `osd crush ls <node>`: names of the items in a bucket. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { ERRNO } from '#ceph/errno.ts'
import { bucketOf } from '#ceph/map/crush/crush-map.ts'
import { itemIdOfName } from '#ceph/map/crush/location.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed } from '#service/command/reply.ts'
import { namesOutput } from '#service/osdmap/output.ts'

export const crushLs = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush ls name=node,type=CephString,goodchars=[A-Za-z0-9-_.]',
  help: 'list items beneath a node in the CRUSH tree',
  module: 'osd',
  perms: 'r',
  absent: 'no node specified',
  query: ({ services }, _request, command) => {
    const { crush } = services.osdmap.map
    const { node } = command.args
    const id = itemIdOfName(crush, node)
    if (id === undefined) return failed(ERRNO.ENOENT, `node '${node}' does not exist`)
    const items = id >= 0 ? [id] : (bucketOf(crush, id)?.items ?? [])
    return namesOutput(
      command,
      items.map((item) => crush.itemNames.get(item) ?? ''),
    )
  },
})
