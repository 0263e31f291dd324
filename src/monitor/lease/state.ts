/**
 * The state of the strict lease protocol, which spec/MonLease.tla specifies and docs/leases.md explains.
 *
 * Units:  milliseconds on two monotonic clocks. How long this monitor may read is measured by `bootMs`, which continues while
 *         the machine sleeps. How long it waits for other monitors to stop reading is measured by `awakeMs`, which does not.
 */
import type { Epoch, Rank } from '#base/brand.ts'
import type { ProposalId } from '#consensus/paxos/event.ts'
import type { PaxosMessage } from '#consensus/paxos/message.ts'

/** A LEASE or its acknowledgement: the number, when it was sent, and how long the lease is. */
export interface SentLease {
  readonly number: number
  readonly atMs: number
  readonly lengthMs: number
}

/** The accepts that have to wait until no monitor outside the quorum may read. */
interface HeldAccepts {
  readonly accepts: readonly { readonly to: Rank; readonly message: PaxosMessage }[]
  /** The completed write of the leader's own proposal. */
  readonly written: ({ readonly _tag: 'BeginWritten' } & ProposalId) | undefined
}

/** The state of read confirmations; see confirm.ts. The numbering continues in the next quorum, because requests wait across elections. */
export interface Confirmations {
  /** The number of the last confirmation that has begun. */
  readonly started: number
  /** The number of the last confirmation that has succeeded in this quorum. */
  readonly done: number
  /** Ranks that have replied to the confirmation in progress, and this monitor's rank; empty when none is in progress. */
  readonly ackedBy: readonly number[]
  /** For a leader, by rank: the confirmation that a peon has requested, and the leader's own confirmation that must succeed first. */
  readonly owed: ReadonlyMap<number, { readonly number: number; readonly after: number }>
}

export interface LeaseState {
  /** The lease protocol of this monitor's quorum; `none` outside a quorum, and on a peon before its first LEASE. */
  readonly rule: 'strict' | 'ceph' | 'none'
  /** Monitors whose vote for this monitor announced support for the strict lease protocol: rank → the epoch of the vote. */
  readonly strictVoters: ReadonlyMap<number, Epoch>
  /** For a peon: the acknowledgement of a Paxos lease, deferred until the next ACCEPT. */
  readonly deferredAck: PaxosMessage | undefined
  /** For a peon: the features of its sessions in the last acknowledgement that was sent without delay. */
  readonly reportedFeatures: Buffer | undefined
  /** `bootMs` until which this monitor may read. */
  readonly readUntilMs: number
  /** A leader's last LEASEs, or a peon's last acknowledgements, oldest first. Their times are `bootMs`. */
  readonly sent: readonly SentLease[]
  /** For a leader: the peons that have acknowledged its last LEASE, by rank, and whether that peon needs a lease for reads. */
  readonly ackedBy: ReadonlyMap<number, boolean>
  /** For a leader under Ceph's lease protocol: rank → `bootMs` when the last message of this term came from that peon. */
  readonly heardMs: ReadonlyMap<number, number>
  /** For a leader: the time from the last LEASE to the next one, as announced. */
  readonly nextMs: number
  /** `awakeMs` of the last read request, at this monitor or at a peon that has reported it to this leader. */
  readonly lastReadMs: number
  /** `awakeMs` when this monitor, as a peon, last asked its leader for a lease. */
  readonly leaseRequestedMs: number
  /** Monitor name → `awakeMs` until which that monitor may hold a lease that this monitor granted or acknowledged. */
  readonly readers: ReadonlyMap<string, number>
  /** After a restart, which loses `readers`: `awakeMs` until which any other monitor may hold such a lease. */
  readonly unknownReadersUntilMs: number
  /** `awakeMs` until which Ceph's timeouts apply, because a monitor may still serve reads under Ceph's lease protocol. */
  readonly cautionUntilMs: number
  /** The number of the write that stores `strict_lease_epoch`; the write may still be in progress. */
  readonly noteWrite: number
  readonly held: HeldAccepts
  readonly confirmations: Confirmations
}

export const NOTHING_HELD: HeldAccepts = { accepts: [], written: undefined }

export const NO_LEASES: LeaseState = {
  rule: 'none',
  strictVoters: new Map(),
  deferredAck: undefined,
  reportedFeatures: undefined,
  readUntilMs: 0,
  sent: [],
  ackedBy: new Map(),
  heardMs: new Map(),
  nextMs: 0,
  lastReadMs: -Infinity,
  leaseRequestedMs: -Infinity,
  readers: new Map(),
  unknownReadersUntilMs: 0,
  cautionUntilMs: 0,
  noteWrite: 0,
  held: NOTHING_HELD,
  confirmations: { started: 0, done: 0, ackedBy: [], owed: new Map() },
}
