/** `log dump`: writes the last lines to the monitor's own log, including those that its debug levels had left out. */
import { prettyOutput } from '../../../service/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const logDump = tellCommand({
  signature: 'log dump',
  help: 'dump recent log entries to log file',
  run: (turn, command) => {
    turn.emit({ _tag: 'Maintain', task: 'DumpLog' })
    return prettyOutput(command, {})
  },
})
