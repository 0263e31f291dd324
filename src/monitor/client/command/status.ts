/** `status`: a one-page summary of the cluster's state. Source: ceph src/mon/Monitor.cc Monitor::get_cluster_status. */
import { clusterStatusJson, printClusterStatus } from '#monitor/operator/status/cluster-status.ts'
import { jsonOutput, output, streamed, wantsJson } from '#service/command/reply.ts'
import { monitorCommand } from './monitor-command.ts'

export const status = monitorCommand({
  signature: 'status',
  help: 'show cluster status',
  module: 'mon',
  perms: 'r',
  run: (state, context, command, session) =>
    streamed(
      wantsJson(command)
        ? jsonOutput(command, clusterStatusJson(state, context, session))
        : output(printClusterStatus(state, context, session)),
    ),
})
