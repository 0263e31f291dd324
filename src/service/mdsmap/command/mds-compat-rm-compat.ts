/** `mds compat rm_compat FEATURE`. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { daemonCommand } from '../daemon-command.ts'
import { withoutDefaultFeature } from '../default-compat.ts'

export const mdsCompatRmCompat = daemonCommand({
  signature: 'mds compat rm_compat name=feature,type=CephInt,range=0',
  help: 'remove compatible feature',
  module: 'mds',
  perms: 'rw',
  flags: COMMAND_FLAG.deprecated,
  change: (change, { feature }) => withoutDefaultFeature(change, 'compat', feature),
})
