/**
 * `perf reset all|GROUP`: sets counters back to 0. Gauges keep their values.
 *
 * Source: ceph src/common/perf_counters.cc PerfCountersCollectionImpl::reset.
 */
import { prettyOutput } from '#service/command/reply.ts'
import { resetCounters } from '../perf-counter.ts'
import { tellCommand } from '../tell-command.ts'

export const perfReset = tellCommand({
  signature: 'perf reset name=var,type=CephString',
  help: 'perf reset <name>: perf reset all or one perfcounter name',
  run: (turn, command) => {
    const { var: group } = command.args
    return prettyOutput(
      command,
      resetCounters(turn, group) ? { success: `perf reset ${group}` } : { error: `Not find: ${group}` },
    )
  },
})
