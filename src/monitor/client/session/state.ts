/** The connected peers, their caps and their subscriptions. */
import type { Fifo } from '#base/fifo.ts'
import type { Table } from '#base/table.ts'
import type { AuthAttempt } from '#ceph/auth/auth-server.ts'
import type { AuthIdentity } from '#ceph/auth/contract.ts'
import type { GlobalIds } from '#ceph/auth/global-id.ts'
import type { UsedKeys } from '#ceph/auth/used-key.ts'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { FeatureMap } from '#ceph/codec/type/feature-map.ts'
import type { Message } from '#ceph/message/message.ts'
import type { RequiredCap, Session, Subscription, ServiceName } from '#service/contract.ts'

/** For each service, the sessions that have any subscription to it. */
type Subscribers = { readonly [N in ServiceName]?: Table<number, true> }

/** The subscribers that have not been sent all committed versions yet. */
export interface SubscriberBacklog {
  /** The sessions that are affected by a commit and have not been checked yet, and the session id at which checking continues. */
  readonly to: Subscribers
  readonly next: number
}

/** An entry of a send queue: a message, a subscription's versions up to `until`, or the osdmaps from epoch `since` on. */
export type Output =
  | {
      readonly _tag: 'Message'
      readonly message: Message
      readonly tid: bigint
      readonly bytes: number
      /** Identifies a map that other queues may hold too. */
      readonly sharedMap?: bigint
    }
  | { readonly _tag: 'Update'; readonly what: string; readonly until: bigint }
  | { readonly _tag: 'Osdmaps'; readonly since: number }

/** A postponed update of one session, and everything that has become due to the session since. Never empty. */
export interface SendQueue {
  /** The `keyHash` of the session. */
  readonly key: number
  readonly entries: Fifo<Output>
  readonly bytes: number
  /** Whether the queue continues only after the event Drained. */
  readonly awaitsDrain: boolean
}

export interface SendQueues {
  readonly bySession: Table<number, SendQueue>
  /** The sessions whose queues can continue, and the session id at which the next step looks for one. */
  readonly ready: Table<number, true>
  readonly next: number
  /** The memory of all queues, in which a shared map counts once. */
  readonly bytes: number
  /** The sum of the queues of each key that has one. */
  readonly bytesByKey: Table<number, number>
  /** The number of entries that hold each shared map. */
  readonly holders: Table<bigint, number>
}

/** The stored health checks of each service when the last digest was sent. */
export type DigestHealth = readonly (Buffer | undefined)[]

/** A client's or daemon's session, or a peer monitor's. */
export interface SessionState extends Session {
  readonly identity: AuthIdentity
  readonly subscriptions: ReadonlyMap<string, Omit<Subscription, 'what'>>
  /** The `steadyMs` at which the session times out; extended by messages and keepalives, at most once per second. */
  readonly deadlineMs: number
  /** The kinds of messages and subscriptions that the session was denied, and what each needs; see key-change.ts. */
  readonly missed?: ReadonlyMap<string, readonly RequiredCap[]>
  readonly openedMs: number
  readonly hostname: string
  /** Newest osdmap epoch that this session has been sent. */
  readonly osdmapSent: number
  /** Whether this monitor is known to be current for a returning client, or the confirmation that will show it; see returning-client.ts. */
  readonly currency?: 'confirmed' | number | undefined
}

/** A connection of a peer monitor. */
interface MonConnection {
  readonly addrs: EntityAddrvec
  readonly features: bigint
  /** The number of session resets by the peer. Its message sequence numbers restart at each reset. */
  readonly resets: number
}

export interface SessionsState {
  readonly sessions: Table<number, SessionState>
  readonly subscribers: Subscribers
  /** The subscribers that have not yet been sent the last commits; see subscription.ts. */
  readonly subscribersToUpdate: SubscriberBacklog
  /** See send-queue.ts. */
  readonly sendQueues: SendQueues
  /** Features of the sessions, including this monitor but no other monitor. */
  readonly features: FeatureMap
  readonly monConnections: ReadonlyMap<number, MonConnection>
  readonly authAttempts: Table<number, AuthAttempt>
  /** The cached status report for peers that have not logged in, and when it was created. */
  readonly cachedPingReply: { readonly sinceMs: number; readonly report: string }
  readonly globalIds: GlobalIds
  /** Pending keys that entities have used to log in here, until the leader promotes them to current keys. */
  readonly usedPendingKeys: UsedKeys
  /** The cluster's health checks when the last digest was sent to the managers. */
  readonly digestHealth: DigestHealth
}
