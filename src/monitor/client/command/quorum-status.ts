/** `quorum_status`: the leader, the members of the quorum, and the monmap. */
import { quorumStatusJson } from '#monitor/operator/status/mon-status.ts'
import { jsonOutput, streamed } from '#service/command/reply.ts'
import { monitorCommand } from './monitor-command.ts'

export const quorumStatus = monitorCommand({
  signature: 'quorum_status',
  help: 'report status of monitor quorum',
  module: 'mon',
  perms: 'r',
  run: (state, { steadyMs }, command) => streamed(jsonOutput(command, quorumStatusJson(state, steadyMs))),
})
