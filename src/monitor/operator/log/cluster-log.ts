/**
 * This monitor's own lines for the cluster log. They are batched for mon_client_log_interval and then handed to the log service,
 * like a client's MLog; a peon's lines go to the leader.
 *
 * Limits: LOG_QUEUE_MAX queued lines; debug lines are dropped once DEBUG_QUEUE_MAX lines are queued.
 *         One MLog per interval, with at most mon_client_max_log_entries_per_message lines; at most WAITING_MESSAGES_MAX wait.
 * Source: ceph src/common/LogClient.cc; option mon_client_log_interval.
 */
import { fifoPush, fifoTake } from '#base/fifo.ts'
import { BLANK_ADDR } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { LogEntry } from '#ceph/codec/type/log-entry.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { ClusterLogTask } from '#monitor/core/task.ts'
import type { Turn } from '#monitor/core/turn.ts'
import type { Request, Session } from '#service/contract.ts'
import { channelSetting } from '#service/log/channel-setting.ts'
import { levelLabelOf } from '#service/log/level.ts'
import { senderFieldsOf, MON_IDENTITY } from '#service/message/sender.ts'

const LOG_QUEUE_MAX = 20_000
/**
 * The lower limit for debug lines. Each read-only command adds one, and a flood must not displace warnings or the audit lines of writes.
 */
export const DEBUG_QUEUE_MAX = 10_000
const WAITING_MESSAGES_MAX = 8
/** The id of the session through which this monitor sends requests to its own services. */
export const SELF_SESSION = -1

/** The options that also send each line to syslog or Graylog, without waiting for its commit. */
const CLOG_OUTPUT_OPTIONS = ['clog_to_syslog', 'clog_to_graylog']

const PRIO = { debug: 0, info: 1, sec: 2, warn: 3, error: 4 } as const

/** Copies a line to this monitor's own log, which may be the only one that is collected. Source: ceph LogClient.cc LogChannel::do_log. */
const logLocally = (turn: Turn<'log'>, { channel, level, text }: ClusterLogTask): void =>
  turn.log(
    level === 'error' ? -1 : 0,
    `log_channel(${channel}) log ${levelLabelOf(PRIO[level])} : ${text}`,
    'monc',
  )

/** Queues lines until the next flush. The monitor's own log also gets those for which the queue has no room. */
export const appendClusterLog = (turn: Turn<'log'>, lines: readonly ClusterLogTask[]): void => {
  const { state } = turn
  for (const line of lines) logLocally(turn, line)
  const newLines: ClusterLogTask[] = []
  for (const line of lines)
    if (state.logQueue.length + newLines.length < (line.level === 'debug' ? DEBUG_QUEUE_MAX : LOG_QUEUE_MAX))
      newLines.push(line)
  if (newLines.length === 0) return
  const entries = newLines.map(({ channel, level, text }, i): LogEntry => ({
    name: { type: ENTITY_TYPE.mon, id: state.config.name },
    rank: { type: ENTITY_TYPE.mon, num: BigInt(state.rank) },
    addrs: state.config.addrs,
    stamp: utimeOfMs(turn.now),
    seq: state.clusterLogSeq + BigInt(i + 1),
    prio: PRIO[level],
    msg: text,
    channel,
  }))
  if (CLOG_OUTPUT_OPTIONS.some((name) => /true|1/i.test(state.config.options.string(name))))
    for (const entry of entries) turn.emit({ _tag: 'ClusterLogSent', entry })
  const queued = entries.filter(({ channel }) =>
    /^(?:true|1)$/i.test(channelSetting(state.config.options, 'clog_to_monitors', channel)),
  )
  if (state.logQueue.length === 0 && queued.length > 0)
    turn.emit({ _tag: 'StartTimer', timer: 'log', ms: state.config.options.ms('mon_client_log_interval') })
  turn.update({
    clusterLogSeq: state.clusterLogSeq + BigInt(newLines.length),
    logQueue: queued.reduce(fifoPush, state.logQueue),
  })
}

/** The timer `log` has fired: sends the queued lines in an MLog. */
export const flushClusterLog = (turn: Turn<'log'>): void => {
  const { state } = turn
  if (state.logQueue.length === 0) return
  const { options } = state.config
  // While earlier messages wait, as they do without a quorum, further lines stay in the queue, which has a limit.
  if (state.waiters.countOfSession(SELF_SESSION) >= WAITING_MESSAGES_MAX) {
    turn.emit({ _tag: 'StartTimer', timer: 'log', ms: options.ms('mon_client_log_interval') })
    return
  }
  const max = options.int('mon_client_max_log_entries_per_message')
  const [entries, logQueue] = fifoTake(state.logQueue, max > 0 ? max : LOG_QUEUE_MAX)
  turn.update({ logQueue })
  if (logQueue.length > 0)
    turn.emit({ _tag: 'StartTimer', timer: 'log', ms: options.ms('mon_client_log_interval') })
  turn.defer({ _tag: 'Dispatch', request: buildMLogRequest(state, entries) })
}

export const buildMLogRequest = (state: MonitorState, entries: readonly LogEntry[]): Request => ({
  session: selfSession(state),
  tid: 0n,
  command: undefined,
  message: { _tag: 'MLog', version: 0n, fsid: state.config.fsid, entries },
})

/** Creates the session through which the monitor acts as its own client. */
export const selfSession = ({ config, rank, election }: MonitorState): Session => ({
  id: SELF_SESSION,
  ...senderFieldsOf({ type: ENTITY_TYPE.mon, num: BigInt(rank) }, MON_IDENTITY),
  addrs: config.addrs,
  socketAddr: BLANK_ADDR,
  features: election.self.connectionFeatures,
  isRouted: false,
})
