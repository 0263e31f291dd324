/**
 * `log flush`: needs no action. A line's write begins when it is logged, and the admin socket replies only after that write has finished.
 */
import { prettyOutput } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const logFlush = tellCommand({
  signature: 'log flush',
  help: 'flush log entries to log file',
  run: (_turn, command) => prettyOutput(command, {}),
})
