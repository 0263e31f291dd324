/**
 * Messages that Monclave's monitors exchange outside of Ceph's protocols. A PeerNote is sent as the padding of an MMonPing, which Ceph's
 * monitors skip. Source: ceph src/messages/MMonPing.h decode_payload.
 *
 * Grammar: PeerNote = JSON; a message of an unknown kind is ignored.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'

const NOTE_BYTES_MAX = 1024

/**
 * `well`: the disk is healthy. `suspect`: a write is taking long. `slow`: writes have been slow for some time. `withdrawn`: the monitor
 * stays out of the quorum because of its slow disk.
 */
const DiskStatus = t.keyof({ well: null, suspect: null, slow: null, withdrawn: null })

const PeerNote = t.union([
  // See monitor/lease/confirm.ts.
  t.type({ _tag: t.keyof({ Confirm: null, Confirmed: null }), epoch: t.number, number: t.number }),
  // See monitor/disk/.
  t.type({ _tag: t.literal('DiskStatus'), status: DiskStatus }),
  t.type({ _tag: t.literal('DiskIsFast'), hasQuorum: t.boolean }),
  // See monitor/sync/back-pressure.ts.
  t.type({ _tag: t.literal('ChunkAsked'), addrs: t.string, roundMs: t.number }),
])

export type DiskStatus = t.TypeOf<typeof DiskStatus>
export type PeerNote = Readonly<t.TypeOf<typeof PeerNote>>

export const encodePeerNote = (note: PeerNote): Buffer => Buffer.from(JSON.stringify(note))

/**
 * Decodes the PeerNote in a ping's padding; undefined for Ceph's padding of zeros, and for a message that only a later version understands.
 */
export const decodePeerNote = (padding: Buffer | undefined): PeerNote | undefined => {
  if (padding === undefined || padding.length > NOTE_BYTES_MAX) return undefined
  const json = E.tryCatch((): unknown => JSON.parse(padding.toString()), String)
  return E.isRight(json) && PeerNote.is(json.right) ? json.right : undefined
}
