/**
 * Paxos messages between monitors. The table lists the fields of MMonPaxos that each operation fills in; every other field
 * is zero or empty, as in Ceph's messages. The exception is a LEASE's `latestValue`, which carries `PaxosOptions.leaseInfo`.
 *
 * | op        | from   | fields, beside epoch, op and sentTimestamp                                                  |
 * | --------- | ------ | ------------------------------------------------------------------------------------------- |
 * | COLLECT   | leader | firstCommitted, lastCommitted, pn                                                            |
 * | LAST      | peon   | firstCommitted, lastCommitted, pn, pnFrom, values, uncommittedPn                             |
 * | BEGIN     | leader | lastCommitted, pn, values (the one proposed)                                                 |
 * | ACCEPT    | peon   | lastCommitted, pn                                                                            |
 * | COMMIT    | leader | lastCommitted, pn, values (the one committed); to catch a peon up: pn 0, all missing values  |
 * | LEASE     | leader | firstCommitted, lastCommitted, leaseTimestamp (when it ends, by the leader's clock)          |
 * | LEASE_ACK | peon   | firstCommitted, lastCommitted, leaseTimestamp (the peon's clock), featureMap                 |
 *
 * Source: ceph src/messages/MMonPaxos.h, src/mon/Paxos.cc; fields compared with recorded streams.
 */
import { proposalNumber, version, type Epoch } from '#base/brand.ts'
import { utimeOfMs, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { PAXOS_OP, type MMonPaxos, type PaxosOp } from '#ceph/message/mon-paxos.ts'

/** A message with a known Paxos operation. */
export interface PaxosMessage extends MMonPaxos {
  readonly op: PaxosOp
}

/** Returns whether a peer's message has a known Paxos operation. */
export const isPaxosMessage = (message: MMonPaxos): message is PaxosMessage =>
  message.op >= PAXOS_OP.COLLECT && message.op <= PAXOS_OP.LEASE_ACK

const EMPTY_BYTES: Buffer = Buffer.alloc(0)
const NO_VERSION = version(0n)
export const NO_PN = proposalNumber(0n)

/** Creates a message for `op`; fields that are not given are zero. `nowMs` is in milliseconds since 1970. */
export const paxosMessage = (
  epoch: Epoch,
  op: PaxosOp,
  nowMs: number,
  fields: Partial<Omit<PaxosMessage, '_tag' | 'epoch' | 'op' | 'sentTimestamp'>>,
): PaxosMessage => ({
  _tag: 'MMonPaxos',
  epoch,
  op,
  firstCommitted: NO_VERSION,
  lastCommitted: NO_VERSION,
  pnFrom: 0n,
  pn: NO_PN,
  uncommittedPn: NO_PN,
  leaseTimestamp: UTIME_ZERO,
  sentTimestamp: utimeOfMs(nowMs),
  latestVersion: 0n,
  latestValue: EMPTY_BYTES,
  values: new Map(),
  featureMap: EMPTY_BYTES,
  ...fields,
})
