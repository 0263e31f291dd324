/** `osd stop <id>…`: marks OSDs down and sets their STOP bit; the daemons exit when they see the new map. */
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdIsDown, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { forEachOsd } from '../each-osd.ts'

export const osdStop = serviceCommand({
  service: 'osdmap',
  signature: 'osd stop type=CephString,name=ids,n=N',
  help: 'stop the corresponding osd daemons and mark them as down',
  module: 'osd',
  perms: 'rw',
  update: forEachOsd((_, osd, { context }) => {
    const { map } = context.services.osdmap
    if ((osdOf(map, osd).state & OSD_STATE.STOP) !== 0)
      return { text: `osd.${osd} is already stopped. `, isAlwaysReported: false }
    const isDown = osdIsDown(map, osd)
    return {
      change: { flips: isDown ? OSD_STATE.STOP : OSD_STATE.UP | OSD_STATE.STOP },
      text: isDown ? `stop down osd.${osd}. ` : `stop osd.${osd}. `,
      isAlwaysReported: true,
    }
  }),
})
