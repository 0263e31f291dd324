/** `log dump`: writes the in-memory log to the monitor's own log, including the lines that were gathered but not written. */
import { prettyOutput } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const logDump = tellCommand({
  signature: 'log dump',
  help: 'dump recent log entries to log file',
  run: (turn, command) => {
    turn.emit({ _tag: 'Maintain', task: 'DumpLog' })
    return prettyOutput(command, {})
  },
})
