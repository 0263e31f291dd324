/**
 * `fs set-default NAME`: sets the file system for clients that do not specify one.
 *
 * Source: ceph src/mon/FSCommands.cc SetDefaultHandler.
 */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { filesystemCommand, withFsMap } from '../fs-command.ts'
import { propose } from '../outcome.ts'

export const fsSetDefault = filesystemCommand({
  signature: 'fs set-default name=fs_name,type=CephString',
  help: 'set the default to the named filesystem',
  module: 'fs',
  perms: 'rw',
  change: ({ pendings }, { fscid }) =>
    propose(withFsMap(pendings, { ...pendings.mdsmap.map, legacyClientFscid: fscid })),
})

export const fsSetDefaultOld = {
  ...fsSetDefault,
  signature: 'fs set_default name=fs_name,type=CephString',
  flags: COMMAND_FLAG.deprecated,
}
