/** `mon set-weight`. Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command. */
import { ERRNO } from '#ceph/errno.ts'
import { replaceMon } from '#ceph/map/mon-map/edit.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { changeMonmap } from '../change.ts'

// Differs (refuses): `mon set-weight` refuses a weight outside the range 0 to 65535; Ceph keeps the lowest 16 bits of the weight.
const WEIGHT_MAX = 0xffff

export const monSetWeight = serviceCommand({
  service: 'monmap',
  signature: 'mon set-weight name=name,type=CephString name=weight,type=CephInt,range=0|65535',
  help: 'set the weight for the specified mon',
  module: 'mon',
  perms: 'rw',
  absent: '',
  update: ({ monmap }, pendings, request, { args: { name, weight } }) => {
    const mon = monmap.mons.get(name)
    if (mon === undefined) return replied(request, failed(ERRNO.ENOENT, `mon.${name} does not exist`))
    return weight < 0 || weight > WEIGHT_MAX
      ? replied(request, failed(ERRNO.EINVAL, `weight ${weight} is not between 0 and ${WEIGHT_MAX}`))
      : changeMonmap(pendings, request, done(), (map) => replaceMon(map, { ...mon, weight }))
  },
})
