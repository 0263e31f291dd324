/**
 * `fs fail NAME`: blocklists all daemons of the file system; no daemon may replace them until the file system is
 * joinable again. Source: ceph src/mon/FSCommands.cc FailHandler.
 */
import { MDSMAP_FLAG } from '#ceph/map/fs-map/mds-map.ts'
import { filesystemCommand, withMdsFields } from '../fs-command.ts'
import { propose } from '../outcome.ts'
import { withDaemonsFailed } from '../remove-daemon.ts'
import { riskyFailRefusal } from '../risky-fail.ts'

export const fsFail = filesystemCommand({
  signature:
    'fs fail name=fs_name,type=CephString  name=yes_i_really_mean_it,type=CephBool,req=false,since=18',
  help: 'bring the file system down and all of its ranks',
  module: 'fs',
  perms: 'rw',
  change: ({ context, pendings }, fs, { yes_i_really_mean_it: isConfirmed = false }) => {
    const { fsName, flags, mdsInfo } = fs.mdsMap
    const refusal = riskyFailRefusal(context, mdsInfo.keys(), isConfirmed)
    if (refusal !== undefined) return refusal
    const notJoinable = withMdsFields(pendings, fs, { flags: flags | MDSMAP_FLAG.NOT_JOINABLE })
    return propose(
      withDaemonsFailed(context, notJoinable, mdsInfo.keys()),
      `${fsName} marked not joinable; MDS cannot join the cluster. All MDS ranks marked failed.`,
    )
  },
})
