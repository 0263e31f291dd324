/** `osd crush set-tunable straw_calc_version <0|1>`. */
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed } from '#service/command/reply.ts'
import { checkClientCompat } from '../client-support.ts'
import { crushDraft, proposeCrush } from '../crush-change.ts'

export const crushSetTunable = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush set-tunable name=tunable,type=CephChoices,strings=straw_calc_version name=value,type=CephInt',
  help: 'set crush tunable <tunable> to <value>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { tunable, value } }) => {
    if (tunable !== 'straw_calc_version')
      return replied(request, failed(ERRNO.EINVAL, `unrecognized tunable '${tunable}'`))
    if (value !== 0 && value !== 1)
      return replied(request, failed(ERRNO.EINVAL, `value must be 0 or 1; got ${value}`))
    const draft = crushDraft(context, pendings)
    draft.tunables = { ...draft.tunables, strawCalcVersion: value }
    const refusal = checkClientCompat(context, draft.done())
    if (refusal !== undefined) return replied(request, refusal)
    return proposeCrush(request, pendings, draft, `adjusted tunable ${tunable} to ${value}`)
  },
})
