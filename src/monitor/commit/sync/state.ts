/** The state of store syncs between monitors, as requester and as provider. */
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { eraseRange, type Op } from '#ceph/store/transaction.ts'

export interface SyncState {
  /** Set while this monitor syncs its store from a peer. */
  readonly requester: SyncRequester | undefined
  /** The syncs that this monitor provides to peers, by cookie. */
  readonly providers: ReadonlyMap<bigint, SyncProvider>
  /** How many cookies this process has issued. */
  readonly cookieCount: bigint
  /** The last version that this monitor had before an interrupted sync. It does not sync from a peer that is below this version. */
  readonly lastCommittedFloor: bigint
  /** Whether the next start must sync the store, regardless of what is committed until then. */
  readonly isSyncForced: boolean
  /** By rank, each peer's last committed version when it was last forced to probe; see send-back.ts. */
  readonly sentBack: ReadonlyMap<number, bigint>
  /**
   * On the leader: the sender of the last chunk request, the request's `steadyMs`, and the time since the previous request; see
   * back-pressure.ts.
   */
  readonly lastChunk: { readonly addrs: string; readonly atMs: number; readonly roundMs: number } | undefined
}

/** The fields of each mode of a requester; machine.ts has the transitions. An `idle` monitor has no requester. */
export type RequesterMode =
  | { readonly mode: 'awaitingCookie'; readonly isDisconnected: boolean }
  | {
      readonly mode: 'copying'
      /** The socket to the provider is lost, and no new one is established yet. */
      readonly isDisconnected: boolean
      readonly cookie: bigint
      /** The values after this Paxos version are not applied to the copied keys yet. */
      readonly startVersion: bigint
      /** The last Paxos version that has arrived in a chunk of a full sync; until then, `startVersion`. */
      readonly receivedVersion: bigint
    }
  /** The last chunk of a full sync has arrived, and the values up to `receivedVersion` are applied in several writes. */
  | {
      readonly mode: 'applying'
      readonly cookie: bigint
      readonly startVersion: bigint
      readonly receivedVersion: bigint
    }
  /** The delay before the next attempt. */
  | { readonly mode: 'failed'; readonly failure: string }

export type SyncRequester = RequesterMode & {
  readonly provider: EntityAddrvec
  readonly full: boolean
  /** The `awakeMs` at which the sync began. */
  readonly beganMs: number
}

/** A cookie in the mode `closed` has no provider. */
export interface SyncProvider {
  readonly mode: 'full' | 'recent'
  readonly connection: number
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
  sentBack: new Map(),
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
