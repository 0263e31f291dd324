/**
 * Sends notes, Monclave's own messages in the padding of a ping, to peer monitors. Notes do not depend on the store, so they do not wait
 * for the disk.
 */
import { isBlankIp } from '../../codec/type/entity-addr.ts'
import { type PeerNote, encodePeerNote } from '../../codec/type/peer-note.ts'
import { UTIME_ZERO } from '../../codec/type/utime.ts'
import { addrsOfRank } from '../../map/mon-map/rank.ts'
import { MON_PING_OP } from '../../message/mon-ping.ts'
import type { Turn } from '../turn.ts'
import { effectiveMonmap } from './move.ts'
import { trackerBytes } from './peer-scores.ts'

/**
 * Sends a note to the monitor with `rank`. A peer that does not support notes sends an ordinary ping reply. That reply has no timestamp, so
 * it is not mistaken for the reply to another ping.
 */
export const sendNote = (turn: Turn, rank: number, note: PeerNote): void => {
  const { state } = turn
  const addrs = addrsOfRank(effectiveMonmap(state), rank)
  if (addrs.every(isBlankIp)) return
  const fields = { stamp: UTIME_ZERO, tracker: trackerBytes(state.tracker), padding: encodePeerNote(note) }
  const message = { _tag: 'MMonPing', op: MON_PING_OP.PING, ...fields } as const
  turn.emit({ _tag: 'SendToMon', addrs, message, tid: 0n, overtakes: true })
}
