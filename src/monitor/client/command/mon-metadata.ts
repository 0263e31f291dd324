/** `mon metadata [name]`: the metadata that monitors report about themselves and their hosts. */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { monMetadataJson, monMetadataOf } from '#monitor/operator/status/versions.ts'
import { failed, prettyOutput, streamed } from '#service/command/reply.ts'
import { monitorCommand } from './monitor-command.ts'

export const monMetadata = monitorCommand({
  signature: 'mon metadata name=id,type=CephString,req=false',
  help: 'fetch metadata for mon <id>',
  module: 'mon',
  perms: 'r',
  run: (_state, context, command) => {
    const { id } = command.args
    if (id === undefined) return streamed(prettyOutput(command, monMetadataJson(context)))
    const found = monMetadataOf(context).find(([name]) => name === id)
    return found === undefined
      ? failed(ERRNO.ENOENT, 'requested mon not found')
      : streamed(prettyOutput(command, new Map(sortedEntries(found[1], byBytes))))
  },
})
