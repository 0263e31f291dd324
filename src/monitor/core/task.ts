/**
 * Follow-up work of an event, done within the same turn. To avoid circular calls and changes to each other's state, the parts of the
 * monitor defer tasks, which `step` runs in order until none is left.
 */
import type { Refusal } from '#ceph/auth/refusal.ts'
import type { EntityAddr, EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { EntityName } from '#ceph/codec/type/entity-name.ts'
import type { Changes } from '#ceph/store/changes.ts'
import type { Op } from '#ceph/store/transaction.ts'
import type { LoseElection, WinElection } from '#consensus/election/effect.ts'
import type { ElectionEvent } from '#consensus/election/event.ts'
import type { PaxosEvent, ProposalId } from '#consensus/paxos/event.ts'
import type { StoreAction } from '#consensus/paxos/trace.ts'
import type { LogLevel, Request, ServiceEffect, ServiceName, ServiceStates } from '#service/contract.ts'

/** Why a proposal failed: the encoding threw an error, or its result exceeds VALUE_BYTES_MAX. */
export type ProposalFailure = { readonly error: unknown } | { readonly valueBytes: number }

export type Task =
  // ── consensus ──
  | { readonly _tag: 'Election'; readonly event: ElectionEvent }
  | { readonly _tag: 'Paxos'; readonly event: PaxosEvent; readonly isPacked?: true }
  /** Paxos has committed the leader's proposal (ProposalCommitted), or is ready for the next proposal (Active). */
  | { readonly _tag: 'ProposalCommitted' | 'Active' }
  /** Pending values could not be encoded, and were dropped with these effects. */
  | {
      readonly _tag: 'ProposalFailed'
      readonly what: string
      readonly why: ProposalFailure
      readonly effects: readonly ServiceEffect[]
    }
  | Refresh
  /** Leave the quorum, if any, and probe. */
  | { readonly _tag: 'Bootstrap'; readonly reason: string }
  /** Sync the store from a peer that is far ahead. */
  | { readonly _tag: 'SyncStart'; readonly provider: EntityAddrvec; readonly full: boolean }
  /** Start a scrub, which compares the quorum members' stores. */
  | { readonly _tag: 'Scrub' }
  /** A read request has arrived, and this monitor's lease has expired or the time of the last read needs an update. */
  | { readonly _tag: 'LeaseWanted' }
  /** The leader's heartbeat begins a peon's round. */
  | { readonly _tag: 'HeartbeatRound' }
  /** Something in this monitor's report to its peers may have changed. */
  | { readonly _tag: 'ReviewLinks' }
  /** A member is the `count`th to accept the leader's proposal of `bytes`, `ms` after that began. */
  | {
      readonly _tag: 'Accepted'
      readonly rank: number
      readonly count: number
      readonly ms: number
      readonly bytes: number
    }
  /** The pre-vote does not allow an election yet. */
  | { readonly _tag: 'PostponeJoin' }
  /** A client or daemon has authenticated. */
  | { readonly _tag: 'LoggedIn' }
  | Extract<ServiceEffect, { readonly _tag: 'KeyProved' }>
  /** A request waits for a confirmation of the quorum. */
  | { readonly _tag: 'AskConfirmation' }
  /** The store was changed by something other than Paxos. */
  | { readonly _tag: 'StoreChanged'; readonly action: StoreAction }
  // ── events whose reactions are listed in order.ts ──
  | Refreshed
  | { readonly _tag: 'QuorumEnded' }
  | { readonly _tag: 'QuorumFormed'; readonly outcome: WinElection | LoseElection }
  | { readonly _tag: 'SessionClosed'; readonly connection: number }
  // ── requests and logs ──
  | { readonly _tag: 'ServiceEffects'; readonly effects: readonly ServiceEffect[] }
  /** Dispatch a request that has waited or was forwarded. */
  | { readonly _tag: 'Dispatch'; readonly request: Request }
  | {
      readonly _tag: 'ClusterLog'
      readonly channel: 'cluster' | 'audit'
      readonly level: LogLevel
      readonly text: string
    }
  /** A login or a request was refused. */
  | {
      readonly _tag: 'Refused'
      readonly refusal: Refusal
      /** The name that the peer claims to have; undefined before it has sent one. */
      readonly entityName: EntityName | undefined
      readonly addr: EntityAddr
    }
  /** Operations of a proposal that is about to be made: they may change the cluster's health. */
  | { readonly _tag: 'HealthProposed'; readonly ops: readonly Op[] }
  | { readonly _tag: 'LogOverallHealth' }
  /** A service needs a tick before the next regular one. */
  | { readonly _tag: 'TickAt'; readonly atMs: number }

/** Services re-read the store; `then` is delivered to Paxos afterwards, if Paxos waits for the refresh. */
export interface Refresh {
  readonly _tag: 'Refresh'
  readonly then: ({ readonly _tag: 'RefreshDone' } & ProposalId) | undefined
}

/** The services have reloaded their changed state from the store. */
export interface Refreshed {
  readonly _tag: 'Refreshed'
  readonly changes: Changes
  readonly changed: ReadonlySet<ServiceName>
  readonly before: ServiceStates
}

/** A line for the cluster log. */
export type ClusterLogTask = Extract<Task, { readonly _tag: 'ClusterLog' }>
