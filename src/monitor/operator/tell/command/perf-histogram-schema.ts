/** `perf histogram schema`: every group is empty, as no counter is a histogram. */
import { prettyOutput } from '#service/command/reply.ts'
import { perfGroups } from '../perf-group.ts'
import { tellCommand } from '../tell-command.ts'

export const perfHistogramSchema = tellCommand({
  signature: 'perf histogram schema',
  help: 'dump perf histogram schema',
  run: ({ state }, command) =>
    prettyOutput(
      command,
      perfGroups(state, () => undefined),
    ),
})
