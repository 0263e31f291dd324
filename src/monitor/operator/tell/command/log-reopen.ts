/** `log reopen`: reopens the log file after log rotation, as SIGHUP does. */
import { prettyOutput } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const logReopen = tellCommand({
  signature: 'log reopen',
  help: 'reopen log file',
  run: (turn, command) => {
    turn.emit({ _tag: 'Maintain', task: 'ReopenLog' })
    return prettyOutput(command, {})
  },
})
