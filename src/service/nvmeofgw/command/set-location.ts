/** `nvme-gw set-location <id> <pool> <group> <location>`. Failovers prefer gateways of the same location. */
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done, failed } from '#service/command/reply.ts'
import { update } from '../draft.ts'
import { changeGroup, GATEWAY, INVALID, WRITE } from '../group-command.ts'
import { leaveLocation } from '../membership.ts'
import { quorumHasBeaconDiff } from '../support.ts'

export const nvmeGwSetLocation = serviceCommand({
  ...WRITE,
  signature: `nvme-gw set-location ${GATEWAY} name=location,type=CephString`,
  help: 'set location for nvmeof gateway id for (pool, group)',
  update: changeGroup((draft, { id, location }) => {
    const member = draft.member(id)
    if (member === undefined || !quorumHasBeaconDiff(draft.context)) return INVALID
    if (member.gateway.location === location) return failed(ERRNO.EEXIST, 'The location is already set')
    leaveLocation(draft, member)
    update(member, { location })
    return done()
  }),
})
