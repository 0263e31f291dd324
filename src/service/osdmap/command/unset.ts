/** `osd unset <flag>`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed } from '#service/command/reply.ts'
import { changeFlag, flagOfName } from '../flag.ts'

export const osdUnset = serviceCommand({
  service: 'osdmap',
  signature:
    'osd unset name=key,type=CephChoices,strings=full|pause|noup|nodown|noout|noin|nobackfill|norebalance|norecover|noscrub|nodeep-scrub|notieragent|nosnaptrim|noautoscale@17',
  help: 'unset <key>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { key } }) => {
    const flag = flagOfName(key, context)
    return flag === undefined
      ? replied(request, failed(ERRNO.EINVAL, `unrecognized flag '${key}'`))
      : changeFlag(context, pendings, request, flag, false)
  },
})
