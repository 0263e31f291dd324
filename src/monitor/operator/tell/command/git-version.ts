/** `git_version`: the git commit of the Ceph release that this monitor emulates. */
import { prettyOutput } from '../../../../service/reply.ts'
import { ownRelease } from '../../../core/release.ts'
import { tellCommand } from '../tell-command.ts'

export const gitVersion = tellCommand({
  signature: 'git_version',
  help: 'get git sha1',
  run: (turn, command) => prettyOutput(command, { git_version: ownRelease(turn.state).commit }),
})
