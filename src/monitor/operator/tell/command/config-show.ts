/** `config show`: all options of this monitor. */
import { prettyOutput } from '../../../../service/reply.ts'
import { optionsOf } from '../../../core/context.ts'
import { ownRelease } from '../../../core/release.ts'
import { tellCommand } from '../tell-command.ts'

export const configShow = tellCommand({
  signature: 'config show',
  help: 'dump current config settings',
  run: ({ state }, command) => prettyOutput(command, optionsOf(state).show(ownRelease(state).release)),
})
