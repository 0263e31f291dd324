/**
 * The effects that Paxos returns. The monitor and the runtime must run them in exactly this order.
 *
 * Rules for running them:
 *
 * 1. `Store`: apply `ops` to the store view at once, so that the next step and a `Refresh` in the same list see them.
 *    Write every `Store` to disk, atomically and in the order given. `durable: true` is fsynced; `durable: false` is only
 *    ordered behind earlier writes. For a durable write, deliver the event `then` when the write is fsynced. For any other write,
 *    deliver it once the view reflects the write, which may be in the same turn.
 * 2. `Send`: send the message only when every durable `Store` before it, in this list or an earlier one, is on disk.
 *    Messages to one peer keep their order. A message may be lost only with its connection.
 * 3. `Refresh`: the services re-read the view. With `then`, deliver that event afterwards, or `Restart` if what they read
 *    calls for a bootstrap. Both may be delivered within the same turn.
 * 4. `StartTimer` replaces a running timer of the same name. After `StopTimer` it must not fire.
 * 5. `CallBootstrap`: leave the quorum; `Restart` follows.
 *
 * Why a commit needs no fsync: it is written only after every member of the quorum has the value on disk as accepted
 * (`durable: true`, before ACCEPT is sent). A crash that loses the commit keeps the accepted value. Recovery finds it like
 * any other value that may have been committed, also in a quorum of one. At most the last commit can be lost, because the
 * write of the next value is fsynced and ordered behind it. spec/MonPaxos.tla models this disk: a crash loses any suffix of
 * the writes that are not fsynced, and acknowledged values survive.
 */
import type { Rank, Version } from '#base/brand.ts'
import type { Op } from '#ceph/store/transaction.ts'
import type { PaxosTimer, ProposalId } from './event.ts'
import type { PaxosMessage } from './message.ts'
import type { PaxosState } from './state.ts'

export type PaxosEffect =
  | {
      readonly _tag: 'Store'
      readonly ops: readonly Op[]
      readonly durable: boolean
      /** The event to deliver, with `now` added, when the write is done; undefined when nothing waits for the write. */
      readonly then: ({ readonly _tag: 'BeginWritten' | 'CommitWritten' } & ProposalId) | undefined
    }
  | { readonly _tag: 'Send'; readonly to: Rank; readonly message: PaxosMessage }
  | { readonly _tag: 'StartTimer'; readonly timer: PaxosTimer; readonly ms: number }
  | { readonly _tag: 'StopTimer'; readonly timer: PaxosTimer }
  | {
      readonly _tag: 'Refresh'
      readonly then: ({ readonly _tag: 'RefreshDone' } & ProposalId) | undefined
    }
  /** The proposed value is committed: clients may get their replies. */
  | { readonly _tag: 'ProposalCommitted'; readonly version: Version }
  /** The proposal was interrupted by an election; whether a later quorum commits it is unknown. */
  | { readonly _tag: 'ProposalAbandoned'; readonly version: Version }
  /** The mode is active: requests that wait for it can be retried. */
  | { readonly _tag: 'Active' }
  /** `isReadable` holds now. */
  | { readonly _tag: 'Readable' }
  /** `isWriteable` holds now; a pending transaction can be proposed. */
  | { readonly _tag: 'Writeable' }
  /** A peon's encoded FeatureMap, from its LEASE_ACK. */
  | { readonly _tag: 'PeerFeatures'; readonly from: Rank; readonly featureMap: Buffer }
  /** The timestamp of a message is further in the future than mon_clock_drift_allowed permits. */
  | { readonly _tag: 'FutureTimestamp'; readonly from: Rank; readonly aheadMs: number }
  | { readonly _tag: 'CallBootstrap'; readonly reason: string }

export type StoreEffect = Extract<PaxosEffect, { _tag: 'Store' }>

/** A handler's result: the next state and the effects to run. */
export type PaxosStep = readonly [PaxosState, readonly PaxosEffect[]]
