/** `quorum_status`: the leader, the members of the quorum, and the monmap. */
import { jsonOutput, streamed } from '../../../service/reply.ts'
import { quorumStatusJson } from '../../operator/status/mon-status.ts'
import { monitorCommand } from './monitor-command.ts'

export const quorumStatus = monitorCommand({
  signature: 'quorum_status',
  help: 'report status of monitor quorum',
  module: 'mon',
  perms: 'r',
  run: (state, { steadyMs }, command) => streamed(jsonOutput(command, quorumStatusJson(state, steadyMs))),
})
