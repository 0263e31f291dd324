/**
 * `fs rename`: renames a file system. Capabilities that refer to the old name are not updated.
 *
 * Source: ceph src/mon/FSCommands.cc RenameFilesystemHandler.
 */
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { findFilesystemByName } from '#ceph/map/fs-map/fs-map-query.ts'
import { MDSMAP_FLAG } from '#ceph/map/fs-map/mds-map.ts'
import { hasFlag } from '#ceph/map/fs-map/mds-map-query.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import type { ArgsOf } from '#service/command/command-args.ts'
import { mayChangeFilesystem, visibleFsMap } from '../fs-access.ts'
import type { FsCommandInput } from '../fs-command.ts'
import { fsNameRefusal } from '../fs-name.ts'
import { propose, toUpdateResult, type Outcome, refuse, noChange } from '../outcome.ts'
import { withFsRenamed } from '../rename.ts'

const SIGNATURE =
  'fs rename name=fs_name,type=CephString name=new_fs_name,type=CephString,goodchars=[A-Za-z0-9-_.] name=yes_i_really_mean_it,type=CephBool,req=false'

export const fsRename = serviceCommand({
  service: 'mdsmap',
  since: RELEASE.quincy,
  signature: SIGNATURE,
  help: 'rename a ceph file system',
  module: 'mds',
  perms: 'rw',
  update: (context, pendings, request, { args }) =>
    toUpdateResult(
      pendings,
      request,
      renameFilesystem({ context, pendings, session: request.session }, args),
    ),
})

const renameFilesystem = (
  { context, pendings, session }: FsCommandInput,
  {
    fs_name: name,
    new_fs_name: newName,
    yes_i_really_mean_it: isConfirmed = false,
  }: ArgsOf<typeof SIGNATURE>,
): Outcome => {
  const { map } = pendings.mdsmap
  const fs = findFilesystemByName(visibleFsMap(map, session), name)
  const isTaken = findFilesystemByName(map, newName) !== undefined
  if (fs === undefined)
    return isTaken && mayChangeFilesystem(session, name)
      ? noChange(`File system may already have been renamed. Desired file system '${newName}' exists.`)
      : refuse(ERRNO.ENOENT, `File system '${name}' does not exist`)
  if (!mayChangeFilesystem(session, name)) return refuse(ERRNO.EPERM, `Permission denied: '${name}'`)
  if (isTaken) return refuse(ERRNO.EINVAL, `Desired file system name '${newName}' already in use`)
  const badName = fsNameRefusal(newName)
  if (badName !== undefined) return badName
  if (fs.mirrorInfo.mirrored)
    return refuse(
      ERRNO.EPERM,
      `Mirroring is enabled on file system '${name}'. Disable mirroring on the file system after ensuring` +
        " it's OK to do so, and then retry to rename.",
    )
  if (!isConfirmed)
    return refuse(
      ERRNO.EPERM,
      "this is a potentially disruptive operation, clients' cephx credentials need reauthorized to access the" +
        ' file system and its pools with the new name.' +
        ' Add --yes-i-really-mean-it if you are sure you wish to continue.',
    )
  const mustBeOffline = context.release >= SINCE.offlineFsRename
  if (mustBeOffline && fs.mdsMap.up.size > 0)
    return refuse(
      ERRNO.EPERM,
      `CephFS '${name}' is not offline. Before renaming a CephFS, it must be marked as down. See \`ceph fs fail\`.`,
    )
  if (mustBeOffline && !hasFlag(fs.mdsMap, MDSMAP_FLAG.REFUSE_CLIENT_SESSION))
    return refuse(
      ERRNO.EPERM,
      `CephFS '${name}' doesn't refuse clients. Before renaming a CephFS, flag 'refuse_client_session' must be set.` +
        ' See `ceph fs set`.',
    )
  return propose(
    withFsRenamed(context, pendings, fs, newName),
    'File system is renamed. cephx credentials authorized to old file system name need to be reauthorized to' +
      ' new file system name.',
  )
}
