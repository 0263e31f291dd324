/** `nvme-gw delete <id> <pool> <group>`. It also succeeds if there is no such gateway. */
import { serviceCommand } from '#service/command/command.ts'
import { done } from '#service/command/reply.ts'
import { changeGroup, GATEWAY, WRITE } from '../group-command.ts'
import { deleteGateway } from '../membership.ts'

export const nvmeGwDelete = serviceCommand({
  ...WRITE,
  signature: `nvme-gw delete ${GATEWAY}`,
  help: 'delete nvmeof gateway id for (pool, group)',
  update: changeGroup((draft, { id }) => {
    const member = draft.member(id)
    if (member) deleteGateway(draft, member)
    return done()
  }),
})
