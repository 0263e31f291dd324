/** Passes notes to their handlers. A note is a message between Monclave monitors that is carried in the padding of an MMonPing. */
import { peerNoteIn } from '../../codec/type/peer-note.ts'
import type { MMonPing } from '../../message/mon-ping.ts'
import { takeDiskIsFast, takeDiskStatus } from '../disk/peer.ts'
import { takeConfirm, takeConfirmed } from '../lease/confirm.ts'
import { rankOfConnection } from '../quorum/peer.ts'
import { takeChunkAsked } from '../sync/back-pressure.ts'
import type { Turn } from '../turn.ts'

/** Handles the note in `m`. False for an ordinary ping. */
export const takePeerNote = (
  turn: Turn<'lease' | 'liveness' | 'disk' | 'sync'>,
  connection: number,
  m: MMonPing,
): boolean => {
  const note = peerNoteIn(m.padding)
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
      takeDiskStatus(turn, from, note.status)
      break
    case 'DiskIsFast':
      takeDiskIsFast(turn, from, note.hasQuorum)
      break
    case 'ChunkAsked':
      takeChunkAsked(turn, note.addrs, note.roundMs)
  }
  return true
}
