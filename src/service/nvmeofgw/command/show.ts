/** `nvme-gw show <pool> <group>`. */
import { RELEASE } from '../../../codec/type/release.ts'
import { serviceCommand } from '../../command.ts'
import { isBeaconDiffEnabled, emptyGroupReply } from '../group.ts'

export const nvmeGwShow = serviceCommand({
  service: 'nvmeofgw',
  since: RELEASE.tentacle,
  signature: 'nvme-gw show name=pool,type=CephString name=group,type=CephString',
  help: ' show nvmeof gateways within (pool, group)',
  module: 'mon',
  perms: 'r',
  query: (context, _request, command) =>
    emptyGroupReply(context, command, { beacon_diff_enabled: isBeaconDiffEnabled(context), features: 'LB' }),
})
