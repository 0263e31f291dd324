/** `mon versions`: how many monitors run each release. */
import { countMons } from '#monitor/operator/status/versions.ts'
import { prettyOutput, streamed } from '#service/command/reply.ts'
import { monitorCommand } from './monitor-command.ts'

export const monVersions = monitorCommand({
  signature: 'mon versions',
  help: 'check running versions of monitors',
  module: 'mon',
  perms: 'r',
  run: (_state, context, command) => streamed(prettyOutput(command, countMons(context, 'ceph_version'))),
})
