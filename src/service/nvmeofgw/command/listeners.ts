/** `nvme-gw listeners <pool> <group>`. */
import { RELEASE } from '../../../codec/type/release.ts'
import { serviceCommand } from '../../command.ts'
import { emptyGroupReply } from '../group.ts'

export const nvmeGwListeners = serviceCommand({
  service: 'nvmeofgw',
  since: RELEASE.tentacle,
  signature: 'nvme-gw listeners name=pool,type=CephString name=group,type=CephString',
  help: ' show all nvmeof gateways listeners within (pool, group)',
  module: 'mon',
  perms: 'r',
  query: (context, _request, command) => emptyGroupReply(context, command),
})
