/** `fs rm NAME`; a missing file system is not an error. Source: ceph src/mon/FSCommands.cc RemoveFilesystemHandler. */
import { ERRNO } from '#ceph/errno.ts'
import { withoutFilesystem } from '#ceph/map/fs-map/fs-map-change.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { filesystemCommand, withFsMap } from '../fs-command.ts'
import { propose, refuse, noChange } from '../outcome.ts'
import { withDaemonsFailed } from '../remove-daemon.ts'

const SNAP_SCHEDULE_NOTE =
  'If there are active snapshot schedules associated with this file-system, you might see EIO errors in the mgr logs or' +
  ' at the snap-schedule command-line due to the missing file-system. However, these errors are transient and will get' +
  ' auto-resolved.'

export const fsRm = filesystemCommand({
  signature: 'fs rm name=fs_name,type=CephString name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'disable the named filesystem',
  module: 'fs',
  perms: 'rw',
  change: ({ context, pendings }, fs, { yes_i_really_mean_it: isSure = false }) => {
    if (fs.mdsMap.up.size > 0)
      return refuse(
        ERRNO.EINVAL,
        'all MDS daemons must be inactive/failed before removing filesystem. See `ceph fs fail`.',
      )
    if (!isSure)
      return refuse(
        ERRNO.EPERM,
        'this is a DESTRUCTIVE operation and will make data in your filesystem permanently inaccessible.' +
          '  Add --yes-i-really-mean-it if you are sure you wish to continue.',
      )
    const withoutDaemons = withDaemonsFailed(context, pendings, fs.mdsMap.mdsInfo.keys())
    const text = context.release >= SINCE.snapScheduleWarning ? SNAP_SCHEDULE_NOTE : ''
    return propose(withFsMap(withoutDaemons, withoutFilesystem(withoutDaemons.mdsmap.map, fs.fscid)), text)
  },
  missing: (name) => noChange(`filesystem '${name}' does not exist`),
})
