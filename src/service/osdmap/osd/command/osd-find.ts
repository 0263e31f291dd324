/** `osd find <id>`: addresses of an OSD and its CRUSH location. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import type { Json } from '#base/json.ts'
import { addrvecJson } from '#ceph/codec/type/entity-addr-json.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { ERRNO } from '#ceph/errno.ts'
import { locationMap } from '#ceph/map/crush/location.ts'
import { osdExists, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed } from '#service/command/reply.ts'
import { alwaysJson } from '#service/osdmap/output.ts'
import { metadataOfOsd } from '../metadata.ts'

const CONTAINER_FIELDS = ['pod_name', 'pod_namespace', 'container_name'] as const

export const osdFind = serviceCommand({
  service: 'osdmap',
  signature: 'osd find name=id,type=CephOsdName',
  help: 'find osd <id> in the CRUSH map and show its location',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) => {
    const { map } = context.services.osdmap
    const { id } = command.args
    if (!osdExists(map, id)) return failed(ERRNO.ENOENT, `osd.${id} does not exist`)
    const { clientAddrs, uuid } = osdOf(map, id)
    const fields = metadataOfOsd(context, id)
    const host = fields?.get('hostname')
    return alwaysJson(
      command,
      new Map<string, Json>([
        ['osd', id],
        ['addrs', addrvecJson(unpackAddrs(clientAddrs))],
        ['osd_fsid', uuid],
        ...(host === undefined ? [] : [['host', host] as const]),
        ...CONTAINER_FIELDS.flatMap((name) => {
          const value = fields?.get(name)
          return value === undefined ? [] : [[name, value] as const]
        }),
        ['crush_location', locationMap(map.crush, id)],
      ]),
    )
  },
})
