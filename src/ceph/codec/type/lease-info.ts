/**
 * The data of the strict lease protocol that Monclave's monitors exchange. It is sent in fields that are empty in Ceph's own messages:
 * `latestValue` of LEASE and LEASE_ACK, and `sharing` of an election's ACK. Ceph's monitors ignore it.
 *
 * Grammar: LeaseInfo = versioned 2/1 { u32 lease number, u32 last acknowledged, u32 time left, u32 lease length,
 *          u32 time of Ceph's timers, u32 unused, bool wanted }
 */
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'

/** The strict lease data of one message. Fields that end in `Ms` are durations in milliseconds, not timestamps. */
export interface LeaseInfo {
  /**
   * Sequence number of the lease, counted from 1 in a leader's term. The LEASE_ACK repeats it, and so does the LEASE that then grants
   * the lease. 0 marks a LEASE sent by Paxos itself, which only signals that the strict lease protocol applies.
   */
  readonly number: number
  /** In a LEASE that grants the lease: number of the last lease for which the leader has the receiver's acknowledgement; else 0. */
  readonly lastAckedNumber: number
  /** In a LEASE that grants the lease: for how long from now no other monitor can commit. */
  readonly leftMs: number
  /** In a LEASE that requests an acknowledgement: length of the lease, which the receiver must wait out if it follows another leader. */
  readonly lengthMs: number
  /** In a LEASE_ACK: the sender needs the lease to serve reads. */
  readonly isWanted: boolean
  /** For how much longer Ceph's timers apply, because a monitor that uses Ceph's lease protocol was in the quorum recently. */
  readonly cautionMs: number
}

export const decodeLeaseInfo = (r: Reader): LeaseInfo =>
  r.versioned(2, () => {
    const info = {
      number: r.u32(),
      lastAckedNumber: r.u32(),
      leftMs: r.u32(),
      lengthMs: r.u32(),
      cautionMs: r.u32(),
    }
    r.u32()
    return { ...info, isWanted: r.bool() }
  })

export const encodeLeaseInfo = (w: Writer, info: LeaseInfo): void =>
  w.versioned(2, 1, () => {
    w.u32(info.number)
    w.u32(info.lastAckedNumber)
    w.u32(info.leftMs)
    w.u32(info.lengthMs)
    w.u32(info.cautionMs)
    w.u32(0)
    w.bool(info.isWanted)
  })
