import { epoch, proposalNumber, version, type Epoch, type ProposalNumber, type Version } from '#base/brand.ts'
import { byBigint } from '#base/ordered.ts'
import { decodeUtime, encodeUtime, type Utime } from '../codec/type/utime.ts'
import { messageCodec } from './codec.ts'

/** Wire constants. Source: ceph src/messages/MMonPaxos.h OP_*. */
export const PAXOS_OP = {
  COLLECT: 1,
  LAST: 2,
  BEGIN: 3,
  ACCEPT: 4,
  COMMIT: 5,
  LEASE: 6,
  LEASE_ACK: 7,
} as const
export type PaxosOp = (typeof PAXOS_OP)[keyof typeof PAXOS_OP]

/**
 * A Paxos message. The operation determines which fields are used; the others are 0 or empty. The Paxos code itself also
 * works with this type: `consensus/paxos/message.ts` lists which operation fills in which fields.
 *
 * Grammar: u32 epoch, i32 op, u64 first committed, u64 last committed, u64 pn from, u64 pn, u64 uncommitted pn,
 *          utime lease, utime sent, u64 latest version, blob latest value, map u64 → blob values, blob feature map.
 * Source: ceph src/messages/MMonPaxos.h.
 */
export interface MMonPaxos {
  readonly _tag: 'MMonPaxos'
  readonly epoch: Epoch
  /** One of `PAXOS_OP`, or an unknown number from a peer. */
  readonly op: number
  readonly firstCommitted: Version
  readonly lastCommitted: Version
  /** Only in LAST: the rank whose proposal number the peon last accepted; Ceph only prints it. */
  readonly pnFrom: bigint
  readonly pn: ProposalNumber
  /** The proposal number under which the value at lastCommitted + 1 was accepted; 0 if there is no such value. */
  readonly uncommittedPn: ProposalNumber
  /** LEASE: the lease expiry on the leader's clock; LEASE_ACK: the peon's clock. */
  readonly leaseTimestamp: Utime
  readonly sentTimestamp: Utime
  /** Obsolete: always 0. */
  readonly latestVersion: bigint
  /** Obsolete and empty in Ceph. Between Monclave's monitors, it carries the encoded LeaseInfo of the strict lease protocol. */
  readonly latestValue: Buffer
  /** Version → encoded transaction. */
  readonly values: ReadonlyMap<Version, Buffer>
  /** LEASE_ACK: features of the peon's sessions, an encoded FeatureMap. */
  readonly featureMap: Buffer
}

export const MMonPaxos = messageCodec<MMonPaxos>({
  name: 'MMonPaxos',
  type: 66,
  version: 4,
  compat: 3,
  decode: (r) => ({
    _tag: 'MMonPaxos',
    epoch: epoch(r.u32()),
    op: r.i32(),
    firstCommitted: version(r.u64()),
    lastCommitted: version(r.u64()),
    pnFrom: r.u64(),
    pn: proposalNumber(r.u64()),
    uncommittedPn: proposalNumber(r.u64()),
    leaseTimestamp: decodeUtime(r),
    sentTimestamp: decodeUtime(r),
    latestVersion: r.u64(),
    latestValue: r.blob(),
    values: r.map((k) => version(k.u64()), r.blob),
    featureMap: r.blob(),
  }),
  encode: (w, m) => {
    w.u32(m.epoch)
    w.i32(m.op)
    w.u64(m.firstCommitted)
    w.u64(m.lastCommitted)
    w.u64(m.pnFrom)
    w.u64(m.pn)
    w.u64(m.uncommittedPn)
    encodeUtime(w, m.leaseTimestamp)
    encodeUtime(w, m.sentTimestamp)
    w.u64(m.latestVersion)
    w.blob(m.latestValue)
    w.map(
      m.values,
      byBigint,
      (k, version) => k.u64(version),
      (v, value) => v.blob(value),
    )
    w.blob(m.featureMap)
  },
})
