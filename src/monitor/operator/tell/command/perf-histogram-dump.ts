/** `perf histogram dump [group [counter]]`: every group is empty, as no counter is a histogram. */
import { prettyOutput } from '#service/command/reply.ts'
import { perfGroups } from '../perf-group.ts'
import { tellCommand } from '../tell-command.ts'

export const perfHistogramDump = tellCommand({
  signature:
    'perf histogram dump name=logger,type=CephString,req=false name=counter,type=CephString,req=false',
  help: 'dump perf histogram values',
  run: ({ state }, command) =>
    prettyOutput(
      command,
      perfGroups(state, () => undefined, command.args),
    ),
})
