/** `osd primary-affinity <id> <weight>`: sets how likely an OSD is to be chosen as the primary of its PGs. */
import { printGeneral } from '#base/json.ts'
import { PRIMARY_AFFINITY_DEFAULT } from '#ceph/map/osd-map/constant.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, prepared } from '#service/command/reply.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { checkOsdWeight } from '../osd-weight.ts'

export const osdPrimaryAffinity = serviceCommand({
  service: 'osdmap',
  signature: 'osd primary-affinity name=id,type=CephOsdName type=CephFloat,name=weight,range=0.0|1.0',
  help: 'adjust osd primary-affinity from 0.0 <= <weight> <= 1.0',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { id, weight } }) => {
    const fixedPointWeight = Math.trunc(PRIMARY_AFFINITY_DEFAULT * weight)
    const refusal = checkOsdWeight(context, id, fixedPointWeight)
    if (refusal !== undefined) return replied(request, refusal)
    const osdmap = withInc(pendings.osdmap, {
      newPrimaryAffinity: new Map([[id, fixedPointWeight]]),
    })
    const text = `set osd.${id} primary-affinity to ${printGeneral(weight)} (${printAffinity(fixedPointWeight)})`
    return prepared(request, { osdmap }, done(text))
  },
})

// Formats an affinity as Ceph does. Ceph intends hexadecimal, but prints the flags of its stream around the decimal number instead.
const printAffinity = (fixedPointWeight: number): string => `8${fixedPointWeight}2`
