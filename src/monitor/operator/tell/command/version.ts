/** `version`: the Ceph version and release that this monitor emulates. */
import { releaseName } from '#ceph/codec/type/release.ts'
import { ownRelease } from '#monitor/core/release.ts'
import { prettyOutput } from '#service/command/reply.ts'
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
