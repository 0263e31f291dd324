/**
 * Builds the replies for commands about a gateway group. The maps that this monitor creates contain no gateways.
 *
 * Source: ceph src/mon/NVMeofGwMon.cc NVMeofGwMon::preprocess_command.
 */
import { NEWEST_RELEASE_FIELD } from '../../codec/type/mon-metadata.ts'
import { BEACON_DIFF, hasGateways } from '../../map/nvmeof-gw-map.ts'
import type { Command, CommandReply, Context, ServiceStates } from '../contract.ts'
import { ERRNO } from '../errno.ts'
import { failed, prettyOutput } from '../reply.ts'

export const GATEWAYS_UNSUPPORTED = 'this monitor does not serve NVMe-oF gateways'

interface GroupArgs {
  readonly pool: string
  readonly group: string
}

export const emptyGroupReply = (
  { committed }: Context,
  command: Command<GroupArgs>,
  extraFields: Readonly<Record<string, string | boolean>> = {},
): CommandReply => {
  const { map } = committed.nvmeofgw
  if (hasGateways(map)) return failed(ERRNO.EOPNOTSUPP, GATEWAYS_UNSUPPORTED)
  const { pool, group } = command.args
  return prettyOutput(command, { epoch: map.epoch, pool, group, ...extraFields, 'num gws': 0 })
}

export const isBeaconDiffEnabled = ({ committed }: Context): boolean =>
  (committed.nvmeofgw.map.features & BEACON_DIFF) !== 0n

/**
 * Returns why this monitor must not replace a Ceph monitor or join a quorum of Ceph monitors; undefined if it may. A monitor that was
 * already a member as a Monclave monitor is not refused, because the quorum may need it.
 */
export const takeoverRefusal = ({ nvmeofgw, monmap }: ServiceStates, name: string): string | undefined =>
  hasGateways(nvmeofgw.map) &&
  monmap.metadata.get(monmap.map.ranks.indexOf(name))?.has(NEWEST_RELEASE_FIELD) !== true
    ? `the cluster has NVMe-oF gateways, and ${GATEWAYS_UNSUPPORTED}; run Ceph's ceph-mon in its place, or remove them with 'ceph nvme-gw delete'`
    : undefined
