/** `fs set NAME VARIABLE VALUE`. Source: ceph src/mon/FSCommands.cc SetHandler. */
import { ERRNO } from '#ceph/errno.ts'
import { filesystemCommand } from '../fs-command.ts'
import { setVariable } from '../fs-variable.ts'
import { refuse } from '../outcome.ts'

export const fsSet = filesystemCommand({
  signature:
    'fs set name=fs_name,type=CephString name=var,type=CephChoices,strings=max_mds|max_file_size|allow_new_snaps|inline_data|cluster_down|allow_dirfrags|balancer|standby_count_wanted|session_timeout|session_autoclose|allow_standby_replay|down|joinable|min_compat_client,until=17 name=var,type=CephChoices,strings=max_mds|allow_dirfrags|allow_new_snaps|allow_standby_replay|bal_rank_mask|balance_automate|balancer|cluster_down|down|inline_data|joinable|max_file_size|max_xattr_size|min_compat_client|refuse_client_session|refuse_standby_for_another_fs|session_autoclose|session_timeout|standby_count_wanted,since=18 name=val,type=CephString name=yes_i_really_mean_it,type=CephBool,req=false name=yes_i_really_really_mean_it,type=CephBool,req=false',
  help: 'set fs parameter <var> to <val>',
  module: 'mds',
  perms: 'rw',
  change: (change, fs, args) => {
    const { var: name, val: value } = args
    const { yes_i_really_mean_it: isConfirmed = false, yes_i_really_really_mean_it: isSure = false } = args
    return name === ''
      ? refuse(ERRNO.EINVAL, 'Invalid variable')
      : setVariable({ ...change, fs, name, value, isSure, isConfirmed })
  },
})
