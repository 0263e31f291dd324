/** `nvme-gw enable|disable <id> <pool> <group>`. A gateway that is disabled restarts, and then stays `created`. */
import { serviceCommand } from '#service/command/command.ts'
import { done } from '#service/command/reply.ts'
import type { CommandReply } from '#service/contract.ts'
import { type GroupDraft, isAvailable, update } from '../draft.ts'
import { markDown, postponeFailovers, SHUTDOWN_MS } from '../failover.ts'
import { changeGroup, GATEWAY, INVALID, WRITE } from '../group-command.ts'

const setEnabled = (draft: GroupDraft, id: string, isEnabled: boolean): CommandReply => {
  const member = draft.member(id)
  if (member === undefined) return INVALID
  if (!isEnabled && isAvailable(member)) {
    postponeFailovers(draft, SHUTDOWN_MS)
    markDown(draft, member)
  }
  update(member, { isEnabled })
  return done()
}

export const nvmeGwEnable = serviceCommand({
  ...WRITE,
  signature: `nvme-gw enable ${GATEWAY}`,
  help: 'administratively enables nvmeof gateway id for (pool, group)',
  update: changeGroup((draft, { id }) => setEnabled(draft, id, true)),
})

export const nvmeGwDisable = serviceCommand({
  ...WRITE,
  signature: `nvme-gw disable ${GATEWAY}`,
  help: 'administratively disables nvmeof gateway id for (pool, group)',
  update: changeGroup((draft, { id }) => setEnabled(draft, id, false)),
})
