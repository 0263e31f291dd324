/** `features`: the number of clients and daemons with each set of features, over all monitors of the quorum. */
import { featureMapJson } from '#monitor/operator/status/mon-status.ts'
import { prettyOutput } from '#service/command/reply.ts'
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
