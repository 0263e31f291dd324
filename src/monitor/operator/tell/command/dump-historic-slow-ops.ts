/**
 * `dump_historic_slow_ops`: the most recent slow ops.
 *
 * Differs (output): Ceph's reply to `dump_historic_slow_ops` says that op tracking is not enabled even when it is; this monitor says
 *          so only when tracking is off.
 * Source: ceph src/common/TrackedOp.cc OpHistory::dump_slow_ops; src/mon/Monitor.cc Monitor::do_admin_command.
 */
import { done, prettyOutput } from '#service/command/reply.ts'
import { doneOpJson } from '../op-json.ts'
import { tellCommand } from '../tell-command.ts'
import { TRACKING_DISABLED_TEXT } from './dump-historic-ops.ts'

export const dumpHistoricSlowOps = tellCommand({
  signature: 'dump_historic_slow_ops',
  help: 'show recent slow ops',
  audit: 'info',
  run: ({ state, now, steadyMs }, command) => {
    const { options } = state.config
    if (!options.bool('mon_enable_op_tracker')) return done(TRACKING_DISABLED_TEXT)
    return prettyOutput(command, {
      'num to keep': options.int('mon_op_history_slow_op_size'),
      'threshold to keep': options.ms('mon_op_history_slow_op_threshold') / 1000,
      Ops: state.opHistory.slow.map((op) => doneOpJson(op, { now, steadyMs })),
    })
  },
})
