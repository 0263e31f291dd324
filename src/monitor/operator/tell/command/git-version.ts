/** `git_version`: the git commit of the Ceph release that this monitor emulates. */
import { ownRelease } from '#monitor/core/release.ts'
import { prettyOutput } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const gitVersion = tellCommand({
  signature: 'git_version',
  help: 'get git sha1',
  run: (turn, command) => prettyOutput(command, { git_version: ownRelease(turn.state).commit }),
})
