/**
 * `mds repaired RANK`: marks a damaged rank as failed, so that a standby tries to take it over.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::filesystem_command.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withItem, withoutItem } from '#ceph/map/fs-map/fs-map-change.ts'
import { parseRole } from '../daemon-arg.ts'
import { daemonCommand, PERMISSION_DENIED } from '../daemon-command.ts'
import { mayChangeFilesystem } from '../fs-access.ts'
import { withMdsFields } from '../fs-command.ts'
import { propose, noChange } from '../outcome.ts'

export const mdsRepaired = daemonCommand({
  signature: 'mds repaired name=role,type=CephString',
  help: 'mark a damaged MDS rank as no longer damaged',
  module: 'mds',
  perms: 'rw',
  change: ({ pendings, session, map }, args) => {
    const role = parseRole(map, args.role)
    if (E.isLeft(role)) return role.left
    const { fs, rank } = role.right
    const { fsName, damaged, failed } = fs.mdsMap
    if (!mayChangeFilesystem(session, fsName)) return PERMISSION_DENIED
    return damaged.has(rank)
      ? propose(
          withMdsFields(pendings, fs, {
            damaged: withoutItem(damaged, rank),
            failed: withItem(failed, rank),
          }),
          `repaired: restoring rank ${fs.fscid}:${rank}`,
        )
      : noChange('nothing to do: rank is not damaged')
  },
})
