/** `version`: the release of this monitor. */
import { COMMAND_FLAG } from '../../../codec/type/mon-command.ts'
import { formatted, streamed } from '../../../service/reply.ts'
import { printVersion } from '../../../map/release.ts'
import { ownRelease } from '../../core/release.ts'
import { monitorCommand } from './monitor-command.ts'

export const version = monitorCommand({
  signature: 'version',
  help: 'show mon daemon version',
  module: 'mon',
  perms: 'r',
  flags: COMMAND_FLAG.noforward | COMMAND_FLAG.hidden,
  run: (state, _context, command) => {
    const version = printVersion(ownRelease(state))
    return streamed(
      formatted(
        command,
        () => ({ version }),
        () => version,
      ),
    )
  },
})
