/** Passes notes to their handlers. A note is a message between Monclave monitors that is carried in the padding of an MMonPing. */
import { decodePeerNote } from '../../codec/type/peer-note.ts'
import type { MMonPing } from '../../message/mon-ping.ts'
import { handleDiskIsFast, handleDiskStatus } from '../disk/peer.ts'
import { takeConfirm, takeConfirmed } from '../lease/confirm.ts'
import { rankOfConnection } from '../quorum/peer.ts'
import { handleChunkRequest } from '../sync/back-pressure.ts'
import type { Turn } from '../turn.ts'

/** Handles the note in `m`. Returns false for an ordinary ping. */
export const handlePeerNote = (
  turn: Turn<'lease' | 'liveness' | 'disk' | 'sync'>,
  connection: number,
  m: MMonPing,
): boolean => {
  const note = decodePeerNote(m.padding)
  const from = rankOfConnection(turn, connection)
  if (note === undefined || from < 0) return false
  switch (note._tag) {
    case 'Confirm':
      takeConfirm(turn, from, note)
      break
    case 'Confirmed':
      takeConfirmed(turn, from, note)
      break
    case 'DiskStatus':
      handleDiskStatus(turn, from, note.status)
      break
    case 'DiskIsFast':
      handleDiskIsFast(turn, from, note.hasQuorum)
      break
    case 'ChunkAsked':
      handleChunkRequest(turn, note.addrs, note.roundMs)
  }
  return true
}
