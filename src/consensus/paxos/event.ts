/**
 * The events that Paxos handles. Tags are the spec's action names and, where Ceph has the function, its name in
 * Paxos.cc. `now` is the time of the event in milliseconds since 1970.
 *
 * The monitor delivers messages only while it is leader or peon, and only those of its current epoch; Paxos ignores any
 * other. It delivers completions (`BeginWritten`, `CommitWritten`, `RefreshDone`) at any time; Paxos ignores those of an
 * earlier term.
 */
import type { Epoch, Rank, Version } from '#base/brand.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import type { PaxosMessage } from './message.ts'
import type { PaxosAction } from './transitions.ts'

interface TimedPayload {
  /** Milliseconds since 1970. */
  readonly now: number
}

interface MessagePayload extends TimedPayload {
  readonly from: Rank
  readonly message: PaxosMessage
}

/** The result of an election. `quorum` is sorted; `monCount` is the size of the monmap. */
export interface Term {
  readonly epoch: Epoch
  readonly rank: Rank
  readonly leader: Rank
  readonly quorum: readonly Rank[]
  readonly monCount: number
}

/** Identifies a proposal: an epoch has at most one for each version. */
export interface ProposalId {
  readonly epoch: Epoch
  readonly version: Version
}

interface Payloads {
  /** The election was won. */
  readonly LeaderInit: { readonly term: Term } & TimedPayload
  /** The election was lost; `term.leader` leads. */
  readonly PeonInit: { readonly term: Term } & TimedPayload
  /** This monitor leaves its quorum, for a bootstrap or a new election. */
  readonly Restart: TimedPayload
  readonly Shutdown: TimedPayload
  /** Commit this encoded transaction as the next version. Only while `isProposable`. */
  readonly Propose: { readonly value: Buffer } & TimedPayload
  /** The leader's own write of a proposed value is on disk. */
  readonly BeginWritten: ProposalId & TimedPayload
  /** The leader's commit is in the store, ordered behind all earlier writes but not necessarily fsynced. */
  readonly CommitWritten: ProposalId & TimedPayload
  /** The services have re-read the store for the round that is ending. */
  readonly RefreshDone: ProposalId & TimedPayload
  readonly HandleCollect: MessagePayload
  readonly HandleLast: MessagePayload
  readonly HandleBegin: MessagePayload
  readonly HandleAccept: MessagePayload
  readonly HandleCommit: MessagePayload
  /** `featureMap`: this monitor's own encoded FeatureMap, for the acknowledgement. */
  readonly HandleLease: { readonly featureMap: Buffer } & MessagePayload
  readonly HandleLeaseAck: MessagePayload
  readonly CollectTimeout: TimedPayload
  readonly AcceptTimeout: TimedPayload
  readonly LeaseAckTimeout: TimedPayload
  readonly LeaseRenewTimeout: TimedPayload
  /** A peon has not received a LEASE from its leader in time. */
  readonly LeaseTimeout: TimedPayload
}

export type PaxosEventTag = PaxosAction | 'Shutdown'

/** Any event. When the specification gains an action, compilation fails until its payload is added here and its handler in step.ts. */
export type PaxosEvent = { [Tag in PaxosEventTag]: { readonly _tag: Tag } & Payloads[Tag] }[PaxosEventTag]

/** The timers Paxos starts; each fires as the event `${Name}Timeout`. */
export type PaxosTimer = 'collect' | 'accept' | 'leaseAck' | 'leaseRenew' | 'lease'

/** Creates the event for a timer that has fired. */
export const timerEvent = (timer: PaxosTimer, now: number): PaxosEvent => {
  switch (timer) {
    case 'collect':
      return { _tag: 'CollectTimeout', now }
    case 'accept':
      return { _tag: 'AcceptTimeout', now }
    case 'leaseAck':
      return { _tag: 'LeaseAckTimeout', now }
    case 'leaseRenew':
      return { _tag: 'LeaseRenewTimeout', now }
    case 'lease':
      return { _tag: 'LeaseTimeout', now }
  }
}

/** Creates the event for a received message. `featureMap` is this monitor's encoded FeatureMap; only a LEASE needs it. */
export const messageEvent = (
  from: Rank,
  message: PaxosMessage,
  featureMap: Buffer,
  now: number,
): PaxosEvent => {
  const payload = { from, message, now }
  switch (message.op) {
    case PAXOS_OP.COLLECT:
      return { _tag: 'HandleCollect', ...payload }
    case PAXOS_OP.LAST:
      return { _tag: 'HandleLast', ...payload }
    case PAXOS_OP.BEGIN:
      return { _tag: 'HandleBegin', ...payload }
    case PAXOS_OP.ACCEPT:
      return { _tag: 'HandleAccept', ...payload }
    case PAXOS_OP.COMMIT:
      return { _tag: 'HandleCommit', ...payload }
    case PAXOS_OP.LEASE:
      return { _tag: 'HandleLease', featureMap, ...payload }
    case PAXOS_OP.LEASE_ACK:
      return { _tag: 'HandleLeaseAck', ...payload }
  }
}
