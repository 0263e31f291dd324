/**
 * Records slow requests for `dump_historic_ops` (the slowest recent requests) and `dump_historic_slow_ops` (the latest requests that took
 * at least mon_op_history_slow_op_threshold). Requests that get their reply at once measure 0 ms and are not kept.
 *
 * Limits: the first list keeps mon_op_history_size requests for mon_op_history_duration; the second keeps mon_op_history_slow_op_size.
 * Source: ceph src/common/TrackedOp.cc OpHistory.
 */
import { lastItems } from '#base/ordered.ts'
import { BLANK_ADDR, printAddr } from '#ceph/codec/type/entity-addr.ts'
import { printEntityNumber } from '#ceph/codec/type/entity-name.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { describeRequest, truncateForAudit } from '#monitor/operator/log/audit.ts'
import type { Request } from '#service/contract.ts'
import { claimToShow } from '#service/message/sender.ts'
import type { Op, DoneOp, OpHistory } from './state.ts'

export const NO_OP_HISTORY: OpHistory = { longest: [], slow: [] }

/**
 * Builds the record of a request.
 *
 * Differs (output): in lists of requests, such as `dump_historic_ops`, Ceph describes the contents of every kind of message; this monitor
 *          describes only commands, and shows other messages by name.
 */
export const toTrackedOp = (request: Request, receivedMs: number, isForwarded = false): Op => {
  const { session, raw } = request
  return {
    description: truncateForAudit(describeRequest(request)),
    receivedMs,
    seq: raw?.seq ?? 0n,
    isFromMon: session.sender.kind === 'mon',
    source: `${printEntityNumber(claimToShow(session.claimed))} ${printAddr(session.addrs[0] ?? BLANK_ADDR)}`,
    isForwarded,
  }
}

export const durationMsOf = ({ receivedMs, doneMs }: DoneOp): number => doneMs - receivedMs

/** Records a request that has completed, with or without a reply. */
export const recordOpEnd = (turn: Turn<'request'>, request: Request, isForwarded = false): void => {
  const { steadyMs, state } = turn
  const { receivedMs = steadyMs } = request
  const { options } = state.config
  const ms = steadyMs - receivedMs
  if (ms <= 0 || !options.bool('mon_enable_op_tracker')) return
  const { longest, slow } = state.opHistory
  const recent = recentOps(longest, steadyMs, options.ms('mon_op_history_duration'))
  const size = options.int('mon_op_history_size')
  const isLong = recent.length < size || recent.some((op) => durationMsOf(op) < ms)
  const isSlow = ms >= options.ms('mon_op_history_slow_op_threshold')
  if (isSlow) turn.count('trackedop.slow_ops_count')
  if (!isLong && !isSlow) return
  const op = { ...toTrackedOp(request, receivedMs, isForwarded), doneMs: steadyMs }
  turn.update({
    opHistory: {
      longest: isLong
        ? lastItems(
            [...recent, op].sort((a, b) => durationMsOf(a) - durationMsOf(b)),
            size,
          )
        : recent,
      slow: isSlow ? lastItems([...slow, op], options.int('mon_op_history_slow_op_size')) : slow,
    },
  })
}

/** Returns the requests that arrived at most `keepMs` ago. */
export const recentOps = (ops: readonly DoneOp[], steadyMs: number, keepMs: number): readonly DoneOp[] =>
  ops.filter(({ receivedMs }) => steadyMs - receivedMs <= keepMs)
