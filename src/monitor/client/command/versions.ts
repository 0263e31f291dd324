/** `versions`: how many daemons of each kind run each release. */
import { versionsJson } from '#monitor/operator/status/versions.ts'
import { longReply, longStructured } from '#service/command/long-reply.ts'
import { monitorCommand } from './monitor-command.ts'

export const versions = monitorCommand({
  signature: 'versions',
  help: 'check running versions of ceph daemons',
  module: 'mon',
  perms: 'r',
  run: (_state, context, command) => longReply(longStructured(command, versionsJson(context))),
})
