/** `osd out <id>…`: marks OSDs out, and saves each weight as old_weight, which `osd in` restores. */
import { OSD_WEIGHT_OUT } from '#ceph/map/osd-map/constant.ts'
import { osdIsOut, osdIsUp, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { printSender } from '#service/message/sender.ts'
import { forEachOsd } from '../each-osd.ts'

export const osdOut = serviceCommand({
  service: 'osdmap',
  signature: 'osd out name=ids,type=CephString,n=N',
  help: 'set osd(s) <id> [<id>...] out, or use <any|all> to set all osds out',
  module: 'osd',
  perms: 'rw',
  update: forEachOsd(({ leaderState }, osd, { context, request }) => {
    const { map } = context.services.osdmap
    if (osdIsOut(map, osd)) return { text: `osd.${osd} is already out. `, isAlwaysReported: false }
    const { weight } = osdOf(map, osd)
    const senderName = printSender(request.session)
    const downForMs = context.steadyMs - (leaderState.downSinceMs.get(osd) ?? context.steadyMs)
    return {
      change: { weight: OSD_WEIGHT_OUT, ...(weight === 0 ? {} : { xinfo: { oldWeight: weight } }) },
      text: `marked out osd.${osd}. `,
      isAlwaysReported: true,
      log:
        `Client ${senderName} marked osd.${osd} out` +
        (osdIsUp(map, osd)
          ? ', while it was still marked up'
          : `, after it was down for ${Math.floor(downForMs / 1000)} seconds`),
    }
  }),
})
