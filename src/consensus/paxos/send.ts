import type { Rank } from '#base/brand.ts'
import { byNumber } from '#base/ordered.ts'
import { msOfUtime } from '#ceph/codec/type/utime.ts'
import type { PaxosOp } from '#ceph/message/mon-paxos.ts'
import type { PaxosEffect } from './effect.ts'
import { paxosMessage, type PaxosMessage } from './message.ts'
import type { PaxosOptions, PaxosState } from './state.ts'

/** Returns the quorum without this monitor, ascending. */
export const peersOf = (state: PaxosState): readonly Rank[] =>
  state.term.quorum.filter((rank) => rank !== state.term.rank)

/** Returns the effect that sends one message to `to`, in the current epoch. */
export const send = (
  state: PaxosState,
  to: Rank,
  op: PaxosOp,
  now: number,
  fields: Parameters<typeof paxosMessage>[3],
): PaxosEffect => ({ _tag: 'Send', to, message: paxosMessage(state.term.epoch, op, now, fields) })

/** Returns effects that send a message to all other quorum members, in rank order. They share one message object, encoded only once. */
export const sendToPeers = (
  state: PaxosState,
  op: PaxosOp,
  now: number,
  fields: Parameters<typeof paxosMessage>[3],
): readonly PaxosEffect[] => {
  const message = paxosMessage(state.term.epoch, op, now, fields)
  return peersOf(state).map((to) => ({ _tag: 'Send', to, message }))
}

/** Sorts and deduplicates ranks. */
const sortedRanks = (ranks: readonly Rank[]): readonly Rank[] => [...new Set(ranks)].sort(byNumber)

export const withRank = (ranks: readonly Rank[], rank: Rank): readonly Rank[] => sortedRanks([...ranks, rank])

/**
 * Returns a warning effect if the message's timestamp is too far in the future. Source: ceph src/mon/Paxos.cc Paxos::warn_on_future_time.
 */
export const warnOnFutureTimestamp = (
  from: Rank,
  message: PaxosMessage,
  now: number,
  options: PaxosOptions,
): readonly PaxosEffect[] => {
  const aheadMs = msOfUtime(message.sentTimestamp) - now
  return aheadMs > options.clockDriftAllowedMs ? [{ _tag: 'FutureTimestamp', from, aheadMs }] : []
}

export const callBootstrap = (reason: string): PaxosEffect => ({ _tag: 'CallBootstrap', reason })
