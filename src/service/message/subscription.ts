/** What a subscriber asks a service for, and what it gets. */
import type { Message } from '#ceph/message/message.ts'

/** The messages to send to a subscriber now, and the version at which its subscription continues. */
export interface SubscriptionReply {
  readonly messages: readonly Message[]
  readonly next: bigint
  /** The reply's size in work items, if more than one; see base/work.ts. */
  readonly items?: number
  /** True if more is already committed, starting at `next` or `cursor`; it is sent in later steps. */
  readonly isPartial?: boolean
  /** The new value of `Subscription.place`. */
  readonly place?: string
  /** The new value of `Subscription.cursor`. */
  readonly cursor?: KeyCursor
}

/** How far a subscriber has received the keys under a prefix: those before `key`, as of `version`. */
export interface KeyCursor {
  readonly key: string
  readonly version: bigint
}

export interface Subscription {
  /** `osdmap`, `kv:mgr/`, … */
  readonly what: string
  /** The first version that the peer requests. */
  readonly start: bigint
  readonly onetime: boolean
  /** Only for `config`: the device class and location for which the peer last received its options. */
  readonly place?: string
  /** Only for `kv:`: set while the keys are sent in several messages. */
  readonly cursor?: KeyCursor
  /** Only for `kv:`: replaces the size limit of a message in simulations. */
  readonly bytesMax?: number | undefined
  /** The items after which a chunk of versions ends, if not STEP_ITEMS_MAX. */
  readonly itemsMax?: number | undefined
}
