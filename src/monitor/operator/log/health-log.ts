/**
 * Health in the cluster log: the leader logs the health changes of its proposals, and the overall health at regular
 * intervals.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::log_health, do_health_to_clog, health_interval_start; options
 *         mon_health_to_clog, mon_health_to_clog_interval, mon_health_log_update_period.
 */
import { SINCE } from '#ceph/map/release-rule.ts'
import { type Op, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { optionsOf, contextOf, releaseOf } from '#monitor/core/context.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { SERVICE_ORDER } from '#service/contract.ts'
import { storedHealth, gatherHealth, healthOf } from '#service/health/gather.ts'
import {
  HEALTHY_AGAIN,
  type HealthLogUpdate,
  logChange,
  logDelayed,
  type LogLine,
  logOverall,
  type LogTime,
} from '#service/health/log.ts'
import type { HealthLogState } from './state.ts'

export const NO_HEALTH_LOG: HealthLogState = { checks: new Map(), overall: undefined }

const writeLines = (turn: Turn, lines: readonly LogLine[]): void => {
  for (const { level, text } of lines) turn.clusterLog('cluster', level, text)
}

const recordAndWriteLines = (turn: Turn<'log'>, { lines, logged }: HealthLogUpdate): void => {
  turn.update({ healthLog: { ...turn.state.healthLog, checks: logged } })
  writeLines(turn, lines)
}

const logTime = (turn: Turn): LogTime => ({
  steadyMs: turn.steadyMs,
  periodMs: optionsOf(turn.state).ms('mon_health_log_update_period'),
})

const silencedCodes = ({ state }: Turn): ReadonlySet<string> =>
  new Set(releaseOf(state) < SINCE.mutedHealthUnlogged ? [] : state.services.health.mutes.keys())

/** Logs the health changes in the operations of a new proposal. Each service writes its health checks together with its map. */
export const logProposedHealth = (turn: Turn<'log'>, ops: readonly Op[]): void => {
  const { store } = turn.state
  const changes = ops.filter((op) => isHealthChange(store, op))
  if (changes.length === 0 || !optionsOf(turn.state).bool('mon_health_to_clog')) return
  const proposedStore = store.apply(transactionOf(changes))
  for (const name of SERVICE_ORDER)
    recordAndWriteLines(
      turn,
      logChange(
        turn.state.healthLog.checks,
        storedHealth(store, name),
        storedHealth(proposedStore, name),
        logTime(turn),
        silencedCodes(turn),
      ),
    )
  if (gatherHealth({ store }).size > 0 && gatherHealth({ store: proposedStore }).size === 0)
    writeLines(turn, [HEALTHY_AGAIN])
}

// Whether `op` changes stored health checks. Most proposals write checks that are identical to the stored checks.
const isHealthChange = (store: StoreView, op: Op): boolean =>
  op.type === 'put' && op.prefix === 'health' && store.get('health', op.key)?.equals(op.value) !== true

/** Logs the changes that were delayed by mon_health_log_update_period. Runs on the leader, every mon_tick_interval. */
export const logDelayedHealth = (turn: Turn<'log'>): void => {
  const { healthLog, store, proposal } = turn.state
  // Skip during a proposal: its changes have been logged already, but are not in the store yet.
  if (healthLog.checks.size > 0 && proposal === undefined)
    recordAndWriteLines(
      turn,
      logDelayed(healthLog.checks, gatherHealth({ store }), logTime(turn), silencedCodes(turn)),
    )
}

/** Logs the overall health now, and again at the next multiple of mon_health_to_clog_interval. */
export const logOverallHealth = (turn: Turn<'log'>): void => {
  if (overallIntervalMs(turn) <= 0) return
  const { healthLog } = turn.state
  const detail = optionsOf(turn.state).bool('mon_health_detail_to_clog')
  const context = contextOf(turn)
  const { lines, summary } = logOverall(healthOf(context), context.now, healthLog.overall, detail)
  turn.update({ healthLog: { ...healthLog, overall: summary } })
  writeLines(turn, lines)
  scheduleOverallHealth(turn)
}

/** Starts the timer for the next overall health report according to the current options, or stops it if the report is disabled. */
export const scheduleOverallHealth = (turn: Turn): void => {
  const intervalMs = overallIntervalMs(turn)
  turn.emit(
    intervalMs <= 0
      ? { _tag: 'StopTimer', timer: 'overallHealth' }
      : { _tag: 'StartTimer', timer: 'overallHealth', ms: intervalMs - (turn.now % intervalMs) },
  )
}

/** Forgets the logged health when the quorum ends. */
export const forgetHealth = (turn: Turn<'log'>): void => {
  turn.emit({ _tag: 'StopTimer', timer: 'overallHealth' })
  turn.update({ healthLog: NO_HEALTH_LOG })
}

const overallIntervalMs = ({ state }: Turn): number => {
  const options = optionsOf(state)
  return options.bool('mon_health_to_clog') ? options.ms('mon_health_to_clog_interval') : 0
}
