/** `version`: the release of this monitor. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { printVersion } from '#ceph/map/release.ts'
import { ownRelease } from '#monitor/core/release.ts'
import { formatted, streamed } from '#service/command/reply.ts'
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
