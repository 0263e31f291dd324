/** `osd crush get-tunable straw_calc_version`. */
import { ERRNO, printErrno } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, formatted } from '#service/command/reply.ts'

export const crushGetTunable = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush get-tunable name=tunable,type=CephChoices,strings=straw_calc_version',
  help: 'get crush tunable <tunable>',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    if (command.args.tunable !== 'straw_calc_version') return failed(ERRNO.EINVAL, printErrno(ERRNO.EINVAL))
    const { strawCalcVersion } = services.osdmap.map.crush.tunables
    return formatted(
      command,
      () => ({ straw_calc_version: strawCalcVersion }),
      () => `${strawCalcVersion}\n`,
    )
  },
})
