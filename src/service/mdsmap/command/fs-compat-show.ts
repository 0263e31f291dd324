/**
 * `fs compat show NAME`: prints the compat set of a file system.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::preprocess_command.
 */
import { ERRNO } from '#ceph/errno.ts'
import { findFilesystemByName } from '#ceph/map/fs-map/fs-map-query.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, formatted, streamed } from '#service/command/reply.ts'
import { compatJson, printCompat } from '../compat-text.ts'
import { visibleFsMap } from '../fs-access.ts'

export const fsCompatShow = serviceCommand({
  service: 'mdsmap',
  signature: 'fs compat show name=fs_name,type=CephString ',
  help: 'show fs compatibility settings',
  module: 'mds',
  perms: 'r',
  query: ({ services }, { session }, command) => {
    const { fs_name: name } = command.args
    const fs = findFilesystemByName(visibleFsMap(services.mdsmap.map, session), name)
    if (fs === undefined) return failed(ERRNO.ENOENT, `filesystem '${name}' not found`)
    const { compat } = fs.mdsMap
    return streamed(
      formatted(
        command,
        () => compatJson(compat),
        () => printCompat(compat),
      ),
    )
  },
})
