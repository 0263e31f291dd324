/**
 * `osd metadata [<id>]`: metadata that one OSD, or all, sent when they booted.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command.
 */
import { osdExists } from '../../../../map/osd-map/osd-map.ts'
import { serviceCommand } from '../../../command.ts'
import { ERRNO } from '../../../errno.ts'
import { longReply, longStructured } from '../../../long-reply.ts'
import { failed } from '../../../reply.ts'
import { alwaysJson } from '../../output.ts'
import { metadataOfOsd, osdMetadataJson, osdMetadataList } from '../metadata.ts'

export const osdMetadata = serviceCommand({
  service: 'osdmap',
  signature: 'osd metadata name=id,type=CephOsdName,req=false',
  help: 'fetch metadata for osd {id} (default all)',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) => {
    const { map } = context.committed.osdmap
    const { id } = command.args
    if (id === undefined || id < 0) return longReply(longStructured(command, osdMetadataList(context)))
    if (!osdExists(map, id)) return failed(ERRNO.ENOENT, `osd.${id} does not exist`)
    const fields = metadataOfOsd(context, id)
    return fields === undefined ? failed(ERRNO.ENOENT, '') : alwaysJson(command, osdMetadataJson(id, fields))
  },
})
