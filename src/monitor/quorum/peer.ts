/** Sends messages to peer monitors, and converts between their ranks and addresses. */
import { isBlankIp, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { addrsOfRank, rankOfAddrs } from '#ceph/map/mon-map/rank.ts'
import type { Message } from '#ceph/message/message.ts'
import { effectiveMonmap } from '../core/peer-address.ts'
import type { Turn } from '../core/turn.ts'

/** Sends to the monitor of `rank`; does nothing when the monmap has no such rank, or no address for it yet. */
export const sendToRank = (turn: Turn, rank: number, message: Message, tid = 0n): void => {
  if (rank < 0 || rank >= turn.state.monmap.ranks.length) return
  const addrs = addrsOfRank(effectiveMonmap(turn.state), rank)
  if (!addrs.every(isBlankIp)) sendToAddrs(turn, addrs, message, tid)
}

export const sendToAddrs = (turn: Turn, addrs: EntityAddrvec, message: Message, tid = 0n): void =>
  turn.emit({ _tag: 'SendToMon', addrs, message, tid })

/** Returns the rank of the monitor at the other end of a connection, or -1 if it is not in the monmap. */
export const rankOfConnection = (turn: Turn, connection: number): number => {
  const peer = turn.state.monConnections.get(connection)
  return peer === undefined ? -1 : rankOfAddrs(effectiveMonmap(turn.state), peer.addrs)
}
