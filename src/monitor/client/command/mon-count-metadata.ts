/** `mon count-metadata <property>`: the number of monitors with each value of the property. */
import { countMons } from '#monitor/operator/status/versions.ts'
import { prettyOutput, streamed } from '#service/command/reply.ts'
import { monitorCommand } from './monitor-command.ts'

export const monCountMetadata = monitorCommand({
  signature: 'mon count-metadata name=property,type=CephString',
  help: 'count mons by metadata field property',
  module: 'mon',
  perms: 'r',
  run: (_state, context, command) =>
    streamed(prettyOutput(command, countMons(context, command.args.property))),
})
