/** `nvme-gw set beacon-diff enable|disable`. As in Ceph, another value gets a message, but no error code. */
import { BEACON_DIFF } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done, prepared, replied } from '#service/command/reply.ts'
import { UNSUPPORTED, WRITE } from '../group-command.ts'
import { quorumHasBeaconDiff } from '../support.ts'

export const nvmeGwSet = serviceCommand({
  ...WRITE,
  signature: 'nvme-gw set name=var,type=CephChoices,strings=beacon-diff name=val,type=CephString',
  help: 'config nvme-gw',
  update: (context, { nvmeofgw }, request, { args: { var: name, val } }) => {
    const { map } = nvmeofgw
    if (name !== 'beacon-diff') return replied(request, done('command not permitted - illegal choice'))
    if (val !== 'enable' && val !== 'disable')
      return replied(request, done('command not permitted - illegal value'))
    const features = val === 'enable' ? map.features | BEACON_DIFF : map.features & ~BEACON_DIFF
    if (features === map.features) return replied(request, done())
    if (val === 'enable' && !quorumHasBeaconDiff(context)) return replied(request, UNSUPPORTED)
    return prepared(request, { nvmeofgw: { ...nvmeofgw, map: { ...map, features } } }, done())
  },
})
