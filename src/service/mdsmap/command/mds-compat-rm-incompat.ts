/** `mds compat rm_incompat FEATURE`. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { daemonCommand } from '../daemon-command.ts'
import { withoutDefaultFeature } from '../default-compat.ts'

export const mdsCompatRmIncompat = daemonCommand({
  signature: 'mds compat rm_incompat name=feature,type=CephInt,range=0',
  help: 'remove incompatible feature',
  module: 'mds',
  perms: 'rw',
  flags: COMMAND_FLAG.deprecated,
  change: (change, { feature }) => withoutDefaultFeature(change, 'incompat', feature),
})
