/** `config diff`: options that differ from their defaults. */
import { prettyOutput } from '#service/command/reply.ts'
import { configDiffJson } from '../option-change.ts'
import { tellCommand } from '../tell-command.ts'

export const configDiff = tellCommand({
  signature: 'config diff',
  help: 'dump diff of current config and default config',
  run: ({ state }, command) => prettyOutput(command, configDiffJson(state, command)),
})
