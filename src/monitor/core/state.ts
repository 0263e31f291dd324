/**
 * The monitor's state as one immutable value. Each part has an owner, the directory that declares it. Only a turn with that
 * owner in its type may change the part; all code may read it.
 */
import type { KeyMap } from '#ceph/auth/entity-auth.ts'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { Options } from '#ceph/config/options.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { ElectionEvent } from '#consensus/election/event.ts'
import type { ProposalId } from '#consensus/paxos/event.ts'
import type { DiskUsage } from '#service/health/disk.ts'
import type { MemoryShortage } from '#service/health/memory.ts'
import type { MgrClientState } from '../client/mgr-client/state.ts'
import type { RequestState } from '../client/request/state.ts'
import type { SessionsState } from '../client/session/state.ts'
import type { ScrubState } from '../commit/scrub/state.ts'
import type { CommitState } from '../commit/state.ts'
import type { SyncState } from '../commit/sync/state.ts'
import type { PeerState } from '../detection/peer/state.ts'
import type { LeaseState } from '../lease/state.ts'
import type { BackupState } from '../operator/backup/state.ts'
import type { LogState } from '../operator/log/state.ts'
import type { AveragePath } from '../operator/tell/counter-table.ts'
import type { CounterState } from '../operator/tell/counter-values.ts'
import type { TellState } from '../operator/tell/state.ts'
import type { QuorumState } from '../quorum/state.ts'
import type { MonitorLimits } from './limits.ts'

/** Constant while the process runs, except for the options. */
export interface MonitorConfig {
  readonly name: string
  readonly fsid: string
  readonly addrs: EntityAddrvec
  /** The monmap's addresses for this monitor at startup, if its host has moved. */
  readonly movedFrom?: EntityAddrvec | undefined
  /** The addresses from mon_host, at which monitors of this cluster may be running. */
  readonly hosts: readonly EntityAddrvec[]
  /** This monitor's CRUSH location, from --set-crush-location. */
  readonly location: ReadonlyMap<string, string> | undefined
  /** The options given at the start and, with lower priority, those of the configuration database; see option/own-options.ts. */
  readonly options: Options
  /** The keys in the data directory's keyring, by entity name; `mon.` is the key that all monitors share. */
  readonly keyring: KeyMap
  /** The metadata of this host and build, sent to the candidate with every election ACK. */
  readonly metadata: ReadonlyMap<string, string>
  /** Unix time in ms at which the process started. */
  readonly startedMs: number
  /** Unix time in ms at which `awakeMs` was 0. */
  readonly awakeOriginMs: number
  /** Whether to record trace lines even while `monclave_tracing` is off. */
  readonly trace: boolean
  /** Undefined means MONITOR_LIMITS; only simulations and tests set other limits. */
  readonly limits?: MonitorLimits
}

/** A write that is not finished, and the event that reports its completion to the state machine that requested it. */
interface PendingWrite {
  readonly write: number
  readonly durable: boolean
  readonly then: WriteCompletion | undefined
  /** The counter to which the duration of the write is added. */
  readonly latency: AveragePath | undefined
  /** The `awakeMs` at which the write began. */
  readonly sinceMs: number
}

/** The event that tells Paxos that a store write has completed, without the timestamp, which is added on completion. */
export type WrittenEvent = ({ readonly _tag: 'BeginWritten' } | { readonly _tag: 'CommitWritten' }) &
  ProposalId

export type WriteCompletion =
  | { readonly machine: 'election'; readonly event: ElectionEvent }
  | { readonly machine: 'paxos'; readonly event: WrittenEvent }
  | { readonly machine: 'sync' }

/** The store, its pending writes, the next write and job ids, and the last disk and memory measurements. Changed by turn.ts and step.ts. */
interface StoreState {
  readonly store: StoreView
  readonly writes: readonly PendingWrite[]
  readonly nextWrite: number
  readonly nextJob: number
  /** The disk usage as last measured; undefined before the first measurement. */
  readonly disk: DiskUsage | undefined
  readonly memoryShortage: MemoryShortage | undefined
}

/** The parts of the state by their owners. */
export interface Owned {
  readonly option: { readonly config: MonitorConfig }
  readonly store: StoreState
  readonly quorum: QuorumState
  readonly commit: CommitState
  readonly lease: { readonly lease: LeaseState }
  readonly peer: { readonly peers: PeerState }
  readonly request: RequestState
  readonly session: SessionsState
  readonly mgrClient: { readonly mgrClient: MgrClientState }
  readonly sync: { readonly sync: SyncState }
  /** Set while a scrub is in progress on this monitor. */
  readonly scrub: { readonly scrub: ScrubState | undefined }
  readonly backup: { readonly backup: BackupState }
  readonly log: LogState
  readonly counter: CounterState
  readonly tell: TellState
}

export type Owner = keyof Owned

export interface MonitorState
  extends
    StoreState,
    QuorumState,
    CommitState,
    RequestState,
    SessionsState,
    LogState,
    CounterState,
    TellState,
    Pick<Owned['option'], 'config'>,
    Pick<Owned['lease'], 'lease'>,
    Pick<Owned['peer'], 'peers'>,
    Pick<Owned['mgrClient'], 'mgrClient'>,
    Pick<Owned['sync'], 'sync'>,
    Pick<Owned['scrub'], 'scrub'>,
    Pick<Owned['backup'], 'backup'> {}
