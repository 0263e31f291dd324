/** `osd force_healthy_stretch_mode`: PGs require both sites again, even if they have not recovered. */
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed } from '#service/command/reply.ts'
import { transitionReply, enterHealthyMode, whyNotHealthy } from '../transition.ts'

const CONFIRMATION_TEXT =
  'This command will require peering across multiple CRUSH buckets (probably two data centers or availability ' +
  'zones?) and may result in PGs going inactive until backfilling is complete. Pass --yes-i-really-mean-it to proceed.'

export const osdForceHealthyStretchMode = serviceCommand({
  service: 'osdmap',
  signature: 'osd force_healthy_stretch_mode name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'force a healthy stretch mode, requiring the full number of CRUSH buckets to peer and letting all non-tiebreaker monitors be elected leader ',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) =>
    args.yes_i_really_mean_it === true
      ? transitionReply(
          request,
          'Triggering healthy stretch mode',
          enterHealthyMode(context, pendings),
          whyNotHealthy(context),
        )
      : replied(request, failed(ERRNO.EPERM, CONFIRMATION_TEXT)),
})
