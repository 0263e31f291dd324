/** The state of store syncs between monitors, as requester and as provider. */
import type { EntityAddrvec } from '../../../codec/type/entity-addr.ts'
import { eraseRange, type Op } from '../../../store/transaction.ts'

export interface SyncState {
  /** Set while this monitor syncs its store from a peer. */
  readonly requester: SyncRequester | undefined
  /** Set from this monitor's withdrawal until its return; see follower.ts. */
  readonly follower?: Follower | undefined
  /** Whether this process has fetched values as a follower. */
  readonly hasFollowed?: true
  /** The syncs that this monitor provides to peers, by cookie. */
  readonly providers: ReadonlyMap<bigint, SyncProvider>
  /** How many cookies this process has issued. */
  readonly cookieCount: bigint
  /** The last version that this monitor had before an interrupted sync. It does not sync from a peer that is below this version. */
  readonly lastCommittedFloor: bigint
  /** Whether the next start must sync the store, regardless of what is committed until then. */
  readonly isSyncForced: boolean
  /** By rank, each peer's last committed version when it was last forced to probe; see send-back.ts. Absent until that first happens. */
  readonly sentBack?: ReadonlyMap<number, bigint>
  /**
   * On the leader: the sender of the last chunk request, the request's `steadyMs`, and the time since the previous request; see
   * back-pressure.ts.
   */
  readonly lastChunk: { readonly addrs: string; readonly atMs: number; readonly roundMs: number } | undefined
}

export interface SyncRequester {
  readonly provider: EntityAddrvec
  readonly full: boolean
  /** 0 until the provider has sent the cookie. */
  readonly cookie: bigint
  /** The values after this Paxos version are not applied to the copied keys yet. */
  readonly startVersion: bigint
  /** The last Paxos version of a full sync. Absent until its last chunk has arrived. */
  readonly lastVersion?: bigint
  /** The last Paxos version that has arrived in a chunk of a full sync. */
  readonly receivedVersion?: bigint
  /** The `awakeMs` at which the sync began. Older recordings lack it. */
  readonly beganMs?: number
  /** The socket to the provider is lost, and no new one is established yet. */
  readonly isDisconnected?: boolean
  /** Why the sync has failed; set during the delay before the next attempt. */
  readonly failure?: string
}

/** A monitor that is left out, and fetches the quorum's values. Times are `steadyMs`. */
export interface Follower {
  /** The reply that it waits for, since when, and for how long. `nothing` is the pause between two batches. */
  readonly awaits: 'nothing' | 'probe' | 'cookie' | 'chunk'
  readonly sinceMs: number
  readonly timeoutMs: number
  /** The first write after its last request. That request leaves only when the earlier writes are on disk. */
  readonly nextWrite: number
  readonly provider: EntityAddrvec
  readonly cookie: bigint
  /** When it last received values, or began to follow. */
  readonly progressMs: number
  /** When it last asked for a chunk that ended with the provider's last version. */
  readonly currentMs?: number
  /** Once it has `version`, it has every write that was acknowledged before `ms`. `confirmedMs` is the last such time. */
  readonly target?:
    { readonly version: number; readonly ms: number; readonly monmapEpoch: number } | undefined
  readonly confirmedMs?: number
}

export interface SyncProvider {
  readonly connection: number
  readonly full: boolean
  /** Last Paxos version that the peer has been sent. */
  readonly lastCommitted: bigint
  /** This monitor's last Paxos version when it last replied to the peer. */
  readonly newest: bigint
  /** The last key of the store that was sent; undefined at the beginning. */
  readonly lastKey: readonly [prefix: string, key: string] | undefined
  readonly deadlineMs: number
}

export const NO_SYNC: SyncState = {
  requester: undefined,
  providers: new Map(),
  cookieCount: 0n,
  lastCommittedFloor: 0n,
  isSyncForced: false,
  lastChunk: undefined,
}

/** The prefixes that a full sync replaces. Source: ceph src/mon/Monitor.cc get_sync_targets_names and each service. */
export const SYNC_PREFIXES: readonly string[] = [
  'auth',
  'config',
  'health',
  'kv',
  'logm',
  'mds_health',
  'mds_metadata',
  'mdsmap',
  'mgr',
  'mgr_command_descs',
  'mgr_metadata',
  'mgrstat',
  'mon_config_key',
  'monmap',
  'nvmeofgw',
  'osd_metadata',
  'osd_pg_creating',
  'osd_snap',
  'osdmap',
  'paxos',
]

// An upper bound for all keys of a prefix. It encodes the byte 0xff, and keys are text.
const PREFIX_END = '\udcff'

/** The operations that erase all prefixes that a full sync replaces. */
export const ERASE_SYNC_PREFIX_OPS: readonly Op[] = SYNC_PREFIXES.map((prefix) =>
  eraseRange(prefix, '', PREFIX_END),
)
