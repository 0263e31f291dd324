/** `help`: the commands that have a help text. */
import { releaseOf } from '#monitor/core/context.ts'
import { tellHelp } from '#service/command/command-descriptions.ts'
import { prettyOutput } from '#service/command/reply.ts'
import { type TellCommand, tellCommand } from '../tell-command.ts'

/** Creates the command. The callback `commands` returns all commands of a release, including this one. */
export const help = (commands: (release: number) => readonly TellCommand[]): TellCommand =>
  tellCommand({
    signature: 'help',
    help: 'list available commands',
    run: ({ state }, command) => prettyOutput(command, tellHelp(commands(releaseOf(state)))),
  })
