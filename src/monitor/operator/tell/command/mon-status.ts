/** `mon_status`: this monitor's state, and its view of the quorum and the monmap. */
import { prettyOutput } from '../../../../service/reply.ts'
import { monStatusJson } from '../../status/mon-status.ts'
import { tellCommand } from '../tell-command.ts'

export const monStatus = tellCommand({
  signature: 'mon_status',
  help: 'report status of monitors',
  audit: 'debug',
  run: (turn, command) => prettyOutput(command, monStatusJson(turn.state, turn)),
})
