/**
 * What Monclave's monitors tell each other about leases. It is sent in fields that are empty in Ceph's own messages:
 * `latestValue` of LEASE and LEASE_ACK, and `sharing` of an election's ACK. Ceph's monitors ignore it.
 *
 * Grammar: LeaseNote = versioned 2/1 { u32 number, u32 heard, u32 left, u32 length, u32 caution, u32 next, bool wanted,
 *          since 2: bool unpacks }
 */
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'

/** Units: milliseconds where the name says so; durations, never times of day. */
export interface LeaseNote {
  /**
   * Number of the lease, counted from 1 in a leader's term. The LEASE_ACK repeats it, and so does the LEASE that then grants
   * the lease. 0: a LEASE of Paxos, which only says that the strict rule applies.
   */
  readonly number: number
  /** In a LEASE that grants: number of the last lease for which the leader has the receiver's acknowledgement; else 0. */
  readonly heard: number
  /** In a LEASE that grants: for how long from now no other monitor can commit. */
  readonly leftMs: number
  /** In a LEASE that asks: length of the lease, which the receiver must wait out if it follows another leader. */
  readonly lengthMs: number
  /** In a LEASE that asks: time until the next one. */
  readonly nextMs: number
  /** In a LEASE_ACK: the sender needs the lease to answer reads. */
  readonly isWanted: boolean
  /** For how much longer Ceph's timers apply, because a monitor that follows Ceph's rule was in the quorum recently. */
  readonly cautionMs: number
  /** In a vote: the sender understands a COMMIT that carries a LEASE. */
  readonly unpacks: boolean
}

export const decodeLeaseNote = (r: Reader): LeaseNote =>
  r.versioned(2, (structV) => ({
    number: r.u32(),
    heard: r.u32(),
    leftMs: r.u32(),
    lengthMs: r.u32(),
    cautionMs: r.u32(),
    nextMs: r.u32(),
    isWanted: r.bool(),
    unpacks: structV >= 2 && r.bool(),
  }))

export const encodeLeaseNote = (w: Writer, note: LeaseNote): void =>
  w.versioned(2, 1, () => {
    w.u32(note.number)
    w.u32(note.heard)
    w.u32(note.leftMs)
    w.u32(note.lengthMs)
    w.u32(note.cautionMs)
    w.u32(note.nextMs)
    w.bool(note.isWanted)
    w.bool(note.unpacks)
  })
