/** `osd reweight <id> <weight>`: sets an OSD's override weight, from 0 (out) to 1. The CRUSH weight does not change. */
import { printGeneral } from '#base/json.ts'
import { OSD_WEIGHT_IN } from '#ceph/map/osd-map/constant.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, prepared } from '#service/command/reply.ts'
import { withWeight } from '../each-osd.ts'
import { checkOsdWeight } from '../osd-weight.ts'

export const osdReweight = serviceCommand({
  service: 'osdmap',
  signature: 'osd reweight name=id,type=CephOsdName type=CephFloat,name=weight,range=0.0|1.0',
  help: 'reweight osd to 0.0 < <weight> < 1.0',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { id, weight } }) => {
    const fixedPointWeight = Math.trunc(OSD_WEIGHT_IN * weight)
    const refusal = checkOsdWeight(context, id, fixedPointWeight)
    if (refusal !== undefined) return replied(request, refusal)
    const text = `reweighted osd.${id} to ${printGeneral(weight)} (${fixedPointWeight.toString(16)})`
    return prepared(request, { osdmap: withWeight(pendings.osdmap, id, fixedPointWeight) }, done(text))
  },
})
