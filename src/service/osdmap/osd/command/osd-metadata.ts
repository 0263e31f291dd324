/**
 * `osd metadata [<id>]`: metadata that one OSD, or all, sent when they booted.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command.
 */
import { ERRNO } from '#ceph/errno.ts'
import { osdExists } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longReply, longStructured } from '#service/command/long-reply.ts'
import { failed } from '#service/command/reply.ts'
import { alwaysJson } from '#service/osdmap/output.ts'
import { metadataOfOsd, osdMetadataJson, osdMetadataList } from '../metadata.ts'

export const osdMetadata = serviceCommand({
  service: 'osdmap',
  signature: 'osd metadata name=id,type=CephOsdName,req=false',
  help: 'fetch metadata for osd {id} (default all)',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) => {
    const { map } = context.services.osdmap
    const { id } = command.args
    if (id === undefined || id < 0) return longReply(longStructured(command, osdMetadataList(context)))
    if (!osdExists(map, id)) return failed(ERRNO.ENOENT, `osd.${id} does not exist`)
    const fields = metadataOfOsd(context, id)
    return fields === undefined ? failed(ERRNO.ENOENT, '') : alwaysJson(command, osdMetadataJson(id, fields))
  },
})
