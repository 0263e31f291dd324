/** Obsolete commands. Up to Pacific they appear in the command descriptions, but they are never executed. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { serviceCommand, type ServiceCommand } from '#service/command/command.ts'

const obsoleteCommand = (signature: string, help: string, perms: 'r' | 'rw'): ServiceCommand =>
  serviceCommand({
    service: 'mdsmap',
    until: RELEASE.pacific,
    signature,
    help,
    module: 'mds',
    perms,
    flags: COMMAND_FLAG.obsolete,
  })

export const mdsDump = obsoleteCommand(
  'mds dump name=epoch,type=CephInt,req=false,range=0',
  'dump legacy MDS cluster info, optionally from epoch',
  'r',
)
export const mdsGetmap = obsoleteCommand(
  'mds getmap name=epoch,type=CephInt,req=false,range=0',
  'get MDS map, optionally from epoch',
  'r',
)
export const mdsTell = obsoleteCommand(
  'mds tell name=who,type=CephString name=args,type=CephString,n=N',
  'send command to particular mds',
  'rw',
)
export const mdsStop = obsoleteCommand('mds stop name=role,type=CephString', 'stop mds', 'rw')
export const mdsDeactivate = obsoleteCommand(
  'mds deactivate name=role,type=CephString',
  'clean up specified MDS rank (use with `set max_mds` to shrink cluster)',
  'rw',
)
export const mdsSetMaxMds = obsoleteCommand(
  'mds set_max_mds name=maxmds,type=CephInt,range=0',
  'set max MDS index',
  'rw',
)
export const mdsSet = obsoleteCommand(
  'mds set name=var,type=CephChoices,strings=max_mds|max_file_size|inline_data|allow_new_snaps|allow_multimds|allow_multimds_snaps|allow_dirfrags name=val,type=CephString name=yes_i_really_mean_it,type=CephBool,req=false',
  'set mds parameter <var> to <val>',
  'rw',
)
export const mdsClusterDown = obsoleteCommand('mds cluster_down', 'take MDS cluster down', 'rw')
export const mdsClusterUp = obsoleteCommand('mds cluster_up', 'bring MDS cluster up', 'rw')
export const mdsAddDataPool = obsoleteCommand(
  'mds add_data_pool name=pool,type=CephString',
  'add data pool <pool>',
  'rw',
)
export const mdsRmDataPool = obsoleteCommand(
  'mds rm_data_pool name=pool,type=CephString',
  'remove data pool <pool>',
  'rw',
)
export const mdsRemoveDataPool = obsoleteCommand(
  'mds remove_data_pool name=pool,type=CephString',
  'remove data pool <pool>',
  'rw',
)
export const mdsNewfs = obsoleteCommand(
  'mds newfs name=metadata,type=CephInt,range=0 name=data,type=CephInt,range=0 name=yes_i_really_mean_it,type=CephBool,req=false',
  'make new filesystem using pools <metadata> and <data>',
  'rw',
)
