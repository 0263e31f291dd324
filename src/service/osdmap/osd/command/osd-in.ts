/** `osd in <id>…`: marks OSDs in, with the weight that each had before it was marked out (old_weight), or else 1.0. */
import { OSD_WEIGHT_IN } from '#ceph/map/osd-map/constant.ts'
import { osdIds, osdIsIn, osdIsOut, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { forEachOsd } from '../each-osd.ts'

// Differs (refuses): `osd in` and `fs compat` need write permission, and are logged as writes in the audit log; Ceph
// confuses them with `osd info` and `fs compat show`.
export const osdIn = serviceCommand({
  service: 'osdmap',
  signature: 'osd in name=ids,type=CephString,n=N',
  help: 'set osd(s) <id> [<id>...] in, can use <any|all> to automatically set all previously out osds in',
  module: 'osd',
  perms: 'rw',
  update: forEachOsd(
    (_, osd, { context }) => {
      const { map } = context.services.osdmap
      if (osdIsIn(map, osd)) return { text: `osd.${osd} is already in. `, isAlwaysReported: false }
      const { oldWeight } = osdOf(map, osd).xinfo
      return {
        change: oldWeight > 0 ? { weight: oldWeight, xinfo: { oldWeight: 0 } } : { weight: OSD_WEIGHT_IN },
        text: `marked in osd.${osd}. `,
        isAlwaysReported: true,
      }
    },
    (map) => osdIds(map).filter((osd) => osdIsOut(map, osd)),
  ),
})
