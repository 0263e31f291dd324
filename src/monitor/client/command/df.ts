/** `df [detail]`: cluster and per-pool space usage. Source: ceph src/mon/MgrStatMonitor.h dump_cluster_stats. */
import { jsonOutput, output, streamed, wantsJson } from '#service/command/reply.ts'
import { dfJson, printDf } from '#service/mgrstat/df.ts'
import { monitorCommand } from './monitor-command.ts'

export const df = monitorCommand({
  signature: 'df name=detail,type=CephChoices,strings=detail,req=false',
  help: 'show cluster free space stats',
  module: 'mon',
  perms: 'r',
  run: (_state, context, command) => {
    const wantsDetail = command.args.detail === 'detail'
    return wantsJson(command)
      ? streamed(jsonOutput(command, dfJson(context, wantsDetail)))
      : output(printDf(context, wantsDetail))
  },
})
