/**
 * `mds rmfailed RANK`: removes a failed rank, so that no daemon takes it over.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::filesystem_command.
 */
import * as E from 'fp-ts/lib/Either.js'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { ERRNO } from '#ceph/errno.ts'
import { withoutItem } from '#ceph/map/fs-map/fs-map-change.ts'
import { parseRole } from '../daemon-arg.ts'
import { daemonCommand, PERMISSION_DENIED } from '../daemon-command.ts'
import { mayChangeFilesystem } from '../fs-access.ts'
import { withMdsFields } from '../fs-command.ts'
import { propose, refuse } from '../outcome.ts'

// Differs (safe): when a file system grows after `mds rmfailed`, this monitor assigns an unused rank. Ceph creates the removed
// rank again.
export const mdsRmfailed = daemonCommand({
  signature: 'mds rmfailed name=role,type=CephString name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'remove failed rank',
  module: 'mds',
  perms: 'rw',
  flags: COMMAND_FLAG.hidden,
  change: ({ pendings, session, map }, { role: text, yes_i_really_mean_it: isSure = false }) => {
    if (!isSure)
      return refuse(
        ERRNO.EPERM,
        'WARNING: this can make your filesystem inaccessible!' +
          ' Add --yes-i-really-mean-it if you are sure you wish to continue.',
      )
    const role = parseRole(map, text)
    if (E.isLeft(role)) return refuse(ERRNO.EINVAL, `${role.left.reply.text}invalid role '${text}'`)
    const { fs, rank } = role.right
    if (!mayChangeFilesystem(session, fs.mdsMap.fsName)) return PERMISSION_DENIED
    return propose(
      withMdsFields(pendings, fs, { failed: withoutItem(fs.mdsMap.failed, rank) }),
      `removed failed mds.${fs.fscid}:${rank}`,
    )
  },
})
