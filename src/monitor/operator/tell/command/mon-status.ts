/** `mon_status`: this monitor's state, and its view of the quorum and the monmap. */
import { monStatusJson } from '#monitor/operator/status/mon-status.ts'
import { prettyOutput } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const monStatus = tellCommand({
  signature: 'mon_status',
  help: 'report status of monitors',
  audit: 'debug',
  run: (turn, command) => prettyOutput(command, monStatusJson(turn.state, turn)),
})
