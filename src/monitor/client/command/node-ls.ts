/** `node ls [type]`: lists the hosts and the daemons on each host. */
import type { StoreWork } from '#ceph/store/long-range.ts'
import { nodesJson } from '#monitor/operator/status/versions.ts'
import { longReply, streamedOutput } from '#service/command/long-reply.ts'
import { done } from '#service/command/reply.ts'
import type { CommandReply, Context, ParsedCommand } from '#service/contract.ts'
import { monitorCommand } from './monitor-command.ts'

function* nodesReply(context: Context, command: ParsedCommand, type: string): StoreWork<CommandReply> {
  const nodes = yield* nodesJson(context, type)
  return nodes === undefined ? done() : yield* streamedOutput(command, nodes)
}

export const nodeLs = monitorCommand({
  signature: 'node ls name=type,type=CephChoices,strings=all|osd|mon|mds|mgr,req=false',
  help: 'list all nodes in cluster [type]',
  module: 'mon',
  perms: 'r',
  run: (_state, context, command) => longReply(nodesReply(context, command, command.args.type ?? 'all')),
})
