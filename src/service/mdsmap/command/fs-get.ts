/** `fs get NAME`. Source: ceph src/mon/MDSMonitor.cc MDSMonitor::preprocess_command. */
import { ERRNO } from '#ceph/errno.ts'
import { findFilesystemByName } from '#ceph/map/fs-map/fs-map-query.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, formatted, streamed } from '#service/command/reply.ts'
import { visibleFsMap } from '../fs-access.ts'
import { filesystemJson, printFilesystem } from '../fs-map-text.ts'

export const fsGet = serviceCommand({
  service: 'mdsmap',
  signature: 'fs get name=fs_name,type=CephString',
  help: 'get info about one filesystem',
  module: 'fs',
  perms: 'r',
  query: ({ services, release }, { session }, command) => {
    const { fs_name: name } = command.args
    const fs = findFilesystemByName(visibleFsMap(services.mdsmap.map, session), name)
    return fs === undefined
      ? failed(ERRNO.ENOENT, `filesystem '${name}' not found`)
      : streamed(
          formatted(
            command,
            () => filesystemJson(fs, release),
            () => printFilesystem(fs, release),
          ),
        )
  },
})
