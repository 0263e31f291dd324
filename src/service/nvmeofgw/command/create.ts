/** `nvme-gw create <id> <pool> <group>`. As in Ceph, the pool is only a name, and need not exist. */
import { ERRNO } from '#ceph/errno.ts'
import { ANA_GROUPS_MAX } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done, failed } from '#service/command/reply.ts'
import { changeGroup, GATEWAY, WRITE } from '../group-command.ts'
import { addGateway, isDeleting, replaceGateway } from '../membership.ts'

export const nvmeGwCreate = serviceCommand({
  ...WRITE,
  signature: `nvme-gw create ${GATEWAY}`,
  help: 'create nvmeof gateway id for (pool, group)',
  update: changeGroup((draft, { id, group }) => {
    const old = draft.member(id) ?? draft.members.find(isDeleting)
    if (old === undefined && draft.members.length >= ANA_GROUPS_MAX)
      return failed(
        ERRNO.EINVAL,
        `group '${group}' has ${ANA_GROUPS_MAX} gateways, which is the limit; use another group`,
      )
    if (old === undefined) addGateway(draft, id)
    else if (isDeleting(old)) replaceGateway(draft, old, id)
    return done()
  }),
})
