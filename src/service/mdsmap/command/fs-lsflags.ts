/** `fs lsflags`. Source: ceph src/mon/MDSMonitor.cc MDSMonitor::preprocess_command. */
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { findFilesystemByName } from '#ceph/map/fs-map/fs-map-query.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, formatted, streamed } from '#service/command/reply.ts'
import { flagsState, printFlags } from '../flag-text.ts'
import { visibleFsMap } from '../fs-access.ts'

export const fsLsflags = serviceCommand({
  service: 'mdsmap',
  since: RELEASE.quincy,
  signature: 'fs lsflags name=fs_name,type=CephString',
  help: 'list the flags set on a ceph filesystem',
  module: 'fs',
  perms: 'r',
  query: ({ release, services }, { session }, command) => {
    const { fs_name: name } = command.args
    const fs = findFilesystemByName(visibleFsMap(services.mdsmap.map, session), name)
    return fs === undefined
      ? failed(ERRNO.ENOENT, `filesystem '${name}' not found`)
      : streamed(
          formatted(
            command,
            () => flagsState(fs.mdsMap.flags, release),
            () => printFlags(fs.mdsMap.flags, release),
          ),
        )
  },
})
