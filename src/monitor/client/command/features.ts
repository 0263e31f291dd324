/** `features`: the number of clients and daemons with each set of features, over all monitors of the quorum. */
import { prettyOutput } from '../../../service/reply.ts'
import { featureMapJson } from '../../operator/status/mon-status.ts'
import { monitorCommand } from './monitor-command.ts'

export const features = monitorCommand({
  signature: 'features',
  help: 'report of connected features',
  module: 'mon',
  perms: 'r',
  isLeaderOnly: true,
  run: (_state, context, command) =>
    prettyOutput(command, featureMapJson(context.connectedFeatures(), context.release)),
})
