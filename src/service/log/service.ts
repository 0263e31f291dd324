/**
 * LogMonitor: the cluster log. Daemons and monitors send lines, every monitor writes them to its file, and clients can
 * read the newest lines of each channel.
 *
 * Keys: logm/N = lines of version N; logm/full_N = summary of version N, for some N, written together with N + 1;
 *       logm/full_latest; from release 17 on logm/CHANNEL/NUMBER, see line.ts.
 * Limits: mon_log_max_summary lines per channel in the summary, mon_max_log_epochs versions, mon_log_max lines per channel.
 * Source: ceph src/mon/LogMonitor.cc.
 */
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { CLOG } from '#ceph/codec/type/log-entry.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { PaxosService, Context } from '../contract.ts'
import { dispatchMessages } from '../message/message-handler.ts'
import { encodePending } from './encode.ts'
import { preprocessLog, prepareLog } from './handle-log.ts'
import { updateFromPaxos, writeCommittedLines } from './refresh.ts'
import { INITIAL_LOG_STATE, type LogPending, NO_LOG_PENDING, withLogEntry } from './state.ts'
import { LOG_SUBSCRIPTIONS, subscribeLog } from './subscribe.ts'

const createInitial = (context: Context): LogPending =>
  withLogEntry(NO_LOG_PENDING, {
    name: { type: ENTITY_TYPE.mon, id: context.self.name },
    rank: { type: ENTITY_TYPE.mon, num: BigInt(context.self.rank) },
    addrs: context.self.addrs,
    stamp: utimeOfMs(context.now),
    seq: 0n,
    prio: CLOG.info,
    msg: `mkfs ${context.fsid}`,
    channel: context.release >= SINCE.logByChannel ? 'cluster' : '',
  })

/** A start replays the versions after the last summary, so these stay, whatever mon_max_log_epochs says. */
const trimTo = ({ services, options, store }: Context): bigint => {
  const oldest = services.logm.lastCommitted - BigInt(options.int('mon_max_log_epochs'))
  const summarized = store.u64('logm', 'full_latest')
  if (oldest < 0n) return 0n
  return oldest < summarized ? oldest : summarized
}

export const logService: PaxosService<'logm'> = {
  name: 'logm',
  initial: INITIAL_LOG_STATE,
  reads: ['logm'],
  updateFromPaxos,
  afterRefresh: writeCommittedLines,
  createInitial,
  createPending: () => NO_LOG_PENDING,
  encodePending,
  ...dispatchMessages({ MLog: { query: preprocessLog, update: prepareLog } }),
  trimTo,
  subscriptions: LOG_SUBSCRIPTIONS,
  subscribe: subscribeLog,
}
