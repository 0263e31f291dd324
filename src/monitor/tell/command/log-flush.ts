/** `log flush`: the write of a line begins when it is logged, and the admin socket replies when it has ended. */
import { prettyOutput } from '../../../service/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const logFlush = tellCommand({
  signature: 'log flush',
  help: 'flush log entries to log file',
  answer: (_turn, command) => prettyOutput(command, {}),
})
