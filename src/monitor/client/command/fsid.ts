/** `fsid`: the cluster's id. */
import { formatted } from '#service/command/reply.ts'
import { monitorCommand } from './monitor-command.ts'

export const fsid = monitorCommand({
  signature: 'fsid',
  help: 'show cluster FSID/UUID',
  module: 'mon',
  perms: 'r',
  run: (_state, context, command) =>
    formatted(
      command,
      () => ({ fsid: context.fsid }),
      () => `${context.fsid}\n`,
    ),
})
