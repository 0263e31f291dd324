/** `osd force_recovery_stretch_mode`: PGs recover onto the site that was lost. */
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed } from '#service/command/reply.ts'
import { transitionReply, enterRecoveryMode, whyNoRecovery } from '../transition.ts'

const CONFIRMATION_TEXT =
  'This command will increase pool sizes to try and spread them across multiple CRUSH buckets (probably two data ' +
  'centers or availability zones?) and should have happened automaticallyPass --yes-i-really-mean-it to proceed.'

export const osdForceRecoveryStretchMode = serviceCommand({
  service: 'osdmap',
  signature: 'osd force_recovery_stretch_mode name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'try and force a recovery stretch mode, increasing the pool size to its non-failure value if currently degraded and all monitor buckets are up',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) =>
    args.yes_i_really_mean_it === true
      ? transitionReply(
          request,
          'Triggering recovery stretch mode',
          enterRecoveryMode(context, pendings),
          whyNoRecovery(context),
        )
      : replied(request, failed(ERRNO.EPERM, CONFIRMATION_TEXT)),
})
