/**
 * `fs reset NAME`: resets the file system to one failed rank, so that the next daemon replays this rank instead of recreating it.
 *
 * Differs (safe): after `fs reset` the file system's map has a new epoch and its previous compat set. Ceph sets the epoch to 0, so
 * subscribers miss the map, and clears the compat set, so incompatible daemons may join.
 * Source: ceph src/mon/FSCommands.cc ResetFilesystemHandler.
 */
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { Filesystem } from '#ceph/map/fs-map/fs-map.ts'
import { withFilesystem } from '#ceph/map/fs-map/fs-map-change.ts'
import { EMPTY_MDS_MAP } from '#ceph/map/fs-map/mds-map.ts'
import { NO_MIRROR } from '#ceph/map/fs-map/mirror-info.ts'
import type { Context } from '#service/contract.ts'
import { filesystemCommand, withFsMap } from '../fs-command.ts'
import { propose, refuse } from '../outcome.ts'
import { withDaemonsFailed } from '../remove-daemon.ts'

export const fsReset = filesystemCommand({
  signature: 'fs reset name=fs_name,type=CephString name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'disaster recovery only: reset to a single-MDS map',
  module: 'fs',
  perms: 'rw',
  change: ({ context, pendings }, fs, { yes_i_really_mean_it: isSure = false }) => {
    if (fs.mdsMap.up.size > 0)
      return refuse(
        ERRNO.EINVAL,
        'all MDS daemons must be inactive before resetting filesystem: set the cluster_down flag' +
          ' and use `ceph mds fail` to make this so',
      )
    if (!isSure)
      return refuse(
        ERRNO.EPERM,
        'this is a potentially destructive operation, only for use by experts in disaster recovery.' +
          '  Add --yes-i-really-mean-it if you are sure you wish to continue.',
      )
    const withoutDaemons = withDaemonsFailed(context, pendings, fs.mdsMap.mdsInfo.keys())
    return propose(
      withFsMap(withoutDaemons, withFilesystem(withoutDaemons.mdsmap.map, withOneRank(context, fs))),
    )
  },
})

const withOneRank = ({ now }: Context, { fscid, mdsMap }: Filesystem): Filesystem => {
  const { compat, inlineDataEnabled, dataPools, metadataPool, casPool, fsName, standbyCountWanted } = mdsMap
  const resetMap = {
    ...EMPTY_MDS_MAP,
    ...{ compat, inlineDataEnabled, dataPools, metadataPool, casPool, fsName, standbyCountWanted },
    enabled: true,
    created: utimeOfMs(now),
    modified: utimeOfMs(now),
    in: new Set([0]),
    failed: new Set([0]),
    // The other ranks are marked as stopped, so that they load their existing tables when they start again.
    stopped: new Set([...mdsMap.in, ...mdsMap.stopped].filter((rank) => rank !== 0)),
  }
  return { fscid, mdsMap: resetMap, mirrorInfo: NO_MIRROR }
}
