/** `osd crush weight-set rm-compat`. */
import { DEFAULT_CHOOSE_ARGS } from '#ceph/map/crush/crush-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { removeWeightSet } from '../weight-set.ts'

export const crushWeightSetRmCompat = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush weight-set rm-compat',
  help: 'remove the backward-compatible weight-set',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request) => removeWeightSet(context, pendings, request, DEFAULT_CHOOSE_ARGS),
})
