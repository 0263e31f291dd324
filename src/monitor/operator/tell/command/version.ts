/** `version`: the Ceph version and release that this monitor emulates. */
import { prettyOutput } from '../../../../service/reply.ts'
import { releaseName } from '../../../../codec/type/release.ts'
import { ownRelease } from '../../../core/release.ts'
import { tellCommand } from '../tell-command.ts'

export const version = tellCommand({
  signature: 'version',
  help: 'get ceph version',
  run: (turn, command) => {
    const { version: shortVersion, release } = ownRelease(turn.state)
    return prettyOutput(command, {
      version: shortVersion,
      release: releaseName(release),
      release_type: 'stable',
    })
  },
})
