/** `nvme-gw listeners <pool> <group>`: where hosts can connect to each subsystem. */
import type { Json } from '#base/json.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { type GatewayGroup, groupKey } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { prettyOutput } from '#service/command/reply.ts'
import { checkReadable, GROUP, READ } from '../group-command.ts'

const listenersJson = ({ gateways }: GatewayGroup): Json => {
  const byNqn = new Map<string, readonly Json[]>()
  for (const [id, { availability, subsystems }] of gateways)
    for (const { nqn, listeners } of availability === 'available' ? subsystems : []) {
      const rows = listeners.map(({ family, address, port }) => ({
        address_family: family,
        address,
        svcid: port,
        gw_id: id,
      }))
      byNqn.set(nqn, [...(byNqn.get(nqn) ?? []), ...rows])
    }
  return new Map(sortedEntries(byNqn, byBytes))
}

export const nvmeGwListeners = serviceCommand({
  ...READ,
  signature: `nvme-gw listeners ${GROUP}`,
  help: ' show all nvmeof gateways listeners within (pool, group)',
  query: (context, _request, command) => {
    const { epoch, groups } = context.services.nvmeofgw.map
    const { pool, group } = command.args
    const found = groups.get(groupKey(command.args))
    const json = {
      epoch,
      pool,
      group,
      'num gws': found?.gateways.size ?? 0,
      ...(found && { 'GW-epoch': found.epoch, 'Created listeners': listenersJson(found) }),
    }
    return checkReadable(context) ?? prettyOutput(command, json, 'common')
  },
})
