/** The state of pending requests, which either wait on this monitor or were forwarded to the leader. */
import type { Fifo } from '#base/fifo.ts'
import type { Table } from '#base/table.ts'
import type { Request, ServiceEffect } from '#service/contract.ts'
import type { OsdsAhead } from '#service/health/older-osdmap.ts'
import type { RequestTable } from './request-table.ts'
import type { JobKind, WaiterTable } from './waiter-table.ts'

/** A request's entry in the op tracker. */
export interface Op {
  readonly description: string
  /** The time of arrival, on the clock `steadyMs`. */
  readonly receivedMs: number
  /** The message's sequence number on its connection. */
  readonly seq: bigint
  readonly isFromMon: boolean
  readonly source: string
  readonly isForwarded: boolean
}

export interface DoneOp extends Op {
  readonly doneMs: number
}

export interface OpHistory {
  /** The slowest recent requests, in ascending order of duration. */
  readonly longest: readonly DoneOp[]
  /** The latest requests that reached the threshold, in order of completion. */
  readonly slow: readonly DoneOp[]
}

/** A request that a peon sent to the leader and whose reply it will route back. */
interface RoutedRequest {
  readonly tid: bigint
  readonly request: Request
}

/** On a peon: the flow control of the requests that it forwards to the leader; see forward.ts. */
interface Forwarding {
  /** The requests from this tid on have not been sent in this quorum; undefined when all have. */
  readonly firstUnsent: bigint | undefined
  /** The total weight of the sent requests that the leader may not have handled yet; see `WEIGHT_BYTES` in forward.ts. */
  readonly unread: number
  /** The barrier in flight. Its reply shows that the leader has handled requests with a total weight of `weight`. */
  readonly barrier: { readonly tid: bigint; readonly weight: number } | undefined
}

export const NO_FORWARDING: Forwarding = { firstUnsent: undefined, unread: 0, barrier: undefined }

/** On the leader: which peon a routed session's replies go to. */
export interface RouteBack {
  readonly connection: number
  readonly tid: bigint
}

/** A job that computes the reply to its requests, or that loads the input for the update of one request. */
export interface RequestJob {
  readonly of: JobKind
  readonly key: string | undefined
  readonly requests: Fifo<Request>
}

export interface RequestState {
  readonly waiters: WaiterTable
  /** Set while there are waiters whose condition holds: how many have been handled for the next proposal, and since when. */
  readonly backlog: { readonly count: number; readonly sinceMs: number } | undefined
  /** The replies that are still to be sent for requests whose values are committed; see reply-queue.ts. */
  readonly repliesDue: Fifo<ServiceEffect>
  /** The running jobs by id, oldest first; see job.ts. */
  readonly jobs: ReadonlyMap<number, RequestJob>
  readonly routed: RequestTable<bigint, RoutedRequest>
  readonly nextRoutedTid: bigint
  readonly forwarding: Forwarding
  readonly routeBack: Table<number, RouteBack>
  /** The inverse of `routeBack`; see route.ts. */
  readonly routedSessions: Table<bigint, number>
  /** On the leader: pending reports of failed OSDs, by target and reporter; see held-report.ts. */
  readonly heldReports: Table<number, Request>
  /** On the leader: OSDs that have sent a newer osdmap epoch than it had; see osds-ahead.ts. */
  readonly osdsAhead: OsdsAhead
  readonly nextRoutedSession: number
  readonly opHistory: OpHistory
}
