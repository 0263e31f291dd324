/**
 * `get_command_descriptions`: the signatures that the `ceph` program checks its arguments against.
 *
 * Source: ceph src/common/admin_socket.cc GetdescsHook.
 */
import { releaseOf } from '#monitor/core/context.ts'
import { tellDescriptions } from '#service/command/command-descriptions.ts'
import { prettyOutput } from '#service/command/reply.ts'
import { type TellCommand, tellCommand } from '../tell-command.ts'

/** Creates the command. The callback `commands` returns all commands of a release, including this one. */
export const getCommandDescriptions = (commands: (release: number) => readonly TellCommand[]): TellCommand =>
  tellCommand({
    signature: 'get_command_descriptions',
    help: 'list available commands',
    run: ({ state }, command) => {
      const release = releaseOf(state)
      return prettyOutput(command, tellDescriptions(commands(release), release))
    },
  })
