/**
 * `dump_historic_ops`: the slowest recent requests, oldest first; `dump_historic_ops_by_duration`: the same
 * requests, slowest first.
 *
 * Source: ceph src/common/TrackedOp.cc OpHistory::dump_ops.
 * Differs (accepts): with mon_enable_op_tracker off, `ops` and the `dump_historic` commands succeed without a list. Ceph 20 replies with
 * EINVAL.
 */
import { RELEASE } from '#ceph/codec/type/release.ts'
import { durationMsOf, recentOps } from '#monitor/client/request/op-history.ts'
import type { DoneOp } from '#monitor/client/request/state.ts'
import { done, prettyOutput } from '#service/command/reply.ts'
import type { Command, CommandReply } from '#service/contract.ts'
import { doneOpJson } from '../op-json.ts'
import { tellCommand, type TellTurn } from '../tell-command.ts'

type Order = (a: DoneOp, b: DoneOp) => number

const historicOpsHandler =
  (order: Order) =>
  ({ state, now, steadyMs }: TellTurn, command: Command): CommandReply => {
    const { options } = state.config
    if (!options.bool('mon_enable_op_tracker')) return done(TRACKING_DISABLED_TEXT)
    const keepMs = options.ms('mon_op_history_duration')
    const retainedOps = [...recentOps(state.opHistory.longest, steadyMs, keepMs)]
    return prettyOutput(command, {
      size: options.int('mon_op_history_size'),
      duration: keepMs / 1000,
      ops: retainedOps.sort(order).map((op) => doneOpJson(op, { now, steadyMs })),
    })
  }

export const dumpHistoricOps = tellCommand({
  signature: 'dump_historic_ops',
  help: 'show recent ops',
  audit: 'info',
  run: historicOpsHandler((a, b) => a.receivedMs - b.receivedMs),
})

export const dumpHistoricOpsByDuration = tellCommand({
  signature: 'dump_historic_ops_by_duration',
  help: 'show recent ops sorted by duration',
  since: RELEASE.reef,
  audit: 'info',
  run: historicOpsHandler((a, b) => durationMsOf(b) - durationMsOf(a)),
})

/** The reply while op tracking is off. The run of spaces is in Ceph's text too. */
export const TRACKING_DISABLED_TEXT =
  'op_tracker tracking is not enabled now, so no ops are tracked currently, even those get stuck.         ' +
  'please enable "mon_enable_op_tracker", and the tracker will start to track new ops received afterwards.'
