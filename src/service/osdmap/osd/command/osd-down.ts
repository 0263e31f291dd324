/** `osd down <id>… [--definitely-dead]`. */
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { forEachOsd } from '../each-osd.ts'

interface Args {
  readonly ids: readonly string[]
  readonly definitely_dead: boolean | undefined
}

export const osdDown = serviceCommand({
  service: 'osdmap',
  signature: 'osd down name=ids,type=CephString,n=N name=definitely_dead,type=CephBool,req=false',
  help: 'set osd(s) <id> [<id>...] down, or use <any|all> to set all osds down',
  module: 'osd',
  perms: 'rw',
  update: forEachOsd<Args>((pending, osd, { context, args }) => {
    const isUp = osdIsUp(context.services.osdmap.map, osd)
    const change = {
      ...(isUp ? { flips: OSD_STATE.UP } : {}),
      ...(args.definitely_dead === true ? { xinfo: { deadEpoch: pending.inc.epoch } } : {}),
    }
    return {
      ...(Object.keys(change).length === 0 ? {} : { change }),
      text: isUp ? `marked down osd.${osd}. ` : `osd.${osd} is already down. `,
      isAlwaysReported: isUp,
    }
  }),
})
