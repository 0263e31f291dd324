/** `mon_status`: what this monitor is doing, and what it knows of the others. */
import { prettyOutput } from '../../../service/reply.ts'
import { monStatusJson } from '../../status/mon-status.ts'
import { tellCommand } from '../tell-command.ts'

export const monStatus = tellCommand({
  signature: 'mon_status',
  help: 'report status of monitors',
  audit: 'debug',
  run: (turn, command) => prettyOutput(command, monStatusJson(turn.state, turn)),
})
