/** `config show`: all options of this monitor. */
import { optionsOf } from '#monitor/core/context.ts'
import { ownRelease } from '#monitor/core/release.ts'
import { prettyOutput } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const configShow = tellCommand({
  signature: 'config show',
  help: 'dump current config settings',
  run: ({ state }, command) => prettyOutput(command, optionsOf(state).show(ownRelease(state).release)),
})
