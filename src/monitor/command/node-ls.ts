/** `node ls [type]`: hosts, and the daemons on each. */
import { afterwards } from '../../base/work.ts'
import { longReply } from '../../service/long-reply.ts'
import { done, prettyOutput, streamed } from '../../service/reply.ts'
import { nodesJson } from '../status/versions.ts'
import { monitorCommand } from './monitor-command.ts'

export const nodeLs = monitorCommand({
  signature: 'node ls name=type,type=CephChoices,strings=all|osd|mon|mds|mgr,req=false',
  help: 'list all nodes in cluster [type]',
  module: 'mon',
  perms: 'r',
  answer: (_state, context, command) =>
    longReply(
      afterwards(nodesJson(context, command.args.type ?? 'all'), (nodes) =>
        nodes === undefined ? done() : streamed(prettyOutput(command, nodes)),
      ),
    ),
})
