/**
 * The effects that a step returns. The runtime executes them in the given order and guarantees one thing: a message to a
 * peer monitor, by its address or over one of its connections, that follows a durable Write is sent only after that write
 * is on disk, unless `overtakes` is set. Messages to clients are not held back: they report committed values, which every quorum member
 * already has on its disk.
 */
import type { AuthIdentity, AuthReply } from '#ceph/auth/contract.ts'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { LogEntry } from '#ceph/codec/type/log-entry.ts'
import type { Message } from '#ceph/message/message.ts'
import type { StoreWork } from '#ceph/store/long-range.ts'
import type { Transaction } from '#ceph/store/transaction.ts'
import type { TraceStep } from '#consensus/trace/record.ts'
import type { BackupRequest } from '../operator/backup/state.ts'
import type { TimerName } from './event.ts'
import type { Mark } from './marks.ts'
import type { Runnable } from './run-queue.ts'

/**
 * Maintenance tasks: compact the store online, release unused memory, dump the in-memory log lines to the monitor's log, reopen the log
 * after rotation, and create or remove backups (the result arrives as the event BackupEnded).
 */
export type BackgroundTask = 'CompactStore' | 'ReleaseMemory' | 'DumpLog' | 'ReopenLog' | BackupRequest

export const LOG_SUBSYSTEMS = ['mon', 'paxos', 'auth'] as const
/** `monc` has only the copies of cluster log lines, whose level is at most 0. */
export type LogSubsystem = (typeof LOG_SUBSYSTEMS)[number] | 'monc'

/** The text of a log line, or a function that is called only if the line is actually written. */
export type LogText = string | (() => string)

export const printLogText = (text: LogText): string => (typeof text === 'string' ? text : text())

export type MonitorEffect =
  /** Sends over an open connection; does nothing when it has closed. */
  | { readonly _tag: 'Send'; readonly connection: number; readonly message: Message; readonly tid: bigint }
  /** Sends to a peer monitor over the lossless connection, which is opened if necessary. */
  | {
      readonly _tag: 'SendToMon'
      readonly addrs: EntityAddrvec
      readonly message: Message
      readonly tid: bigint
      /** The message does not depend on earlier writes, so it is sent without waiting for them. */
      readonly overtakes?: boolean
    }
  /** Connects to a manager; the event MgrConnecting follows. Every attempt ends with a ConnectionClosed. */
  | { readonly _tag: 'ConnectToMgr'; readonly addrs: EntityAddrvec }
  /** Sends a keepalive that the peer must acknowledge. */
  | { readonly _tag: 'Keepalive'; readonly connection: number }
  /** Requests the event Drained for when the connection's socket has room for more; no event follows if the connection closes first. */
  | { readonly _tag: 'AwaitDrain'; readonly connection: number }
  | { readonly _tag: 'CloseConnection'; readonly connection: number; readonly reason: string }
  | {
      readonly _tag: 'AuthReplyReady'
      readonly attempt: number
      readonly reply: AuthReply
      readonly delayMs?: number
    }
  /** Admits a msgr v1 peer that has logged in. */
  | { readonly _tag: 'Admit'; readonly attempt: number; readonly identity: AuthIdentity }
  /** A write to the store. Writes are applied in the order of these effects. */
  | {
      readonly _tag: 'Write'
      readonly write: number
      readonly transaction: Transaction
      readonly durable: boolean
    }
  | { readonly _tag: 'StartTimer'; readonly timer: TimerName; readonly ms: number }
  | { readonly _tag: 'StopTimer'; readonly timer: TimerName }
  /** Sets the rank that this monitor announces on new connections, and drops all open connections. */
  | { readonly _tag: 'SetRank'; readonly rank: number }
  /** Also serves clients that connect to this monitor's former addresses; see quorum/monmap/move.ts. */
  | {
      readonly _tag: 'SetFormerAddrs'
      readonly addrs: EntityAddrvec
      /** The addresses in `addrs` that must not be bound. */
      readonly unboundAddrs?: EntityAddrvec
    }
  /** Sets the Ceph release that this monitor acts as and the features that it advertises. Connections to peer monitors are reopened. */
  | { readonly _tag: 'SetRelease'; readonly name: string; readonly features: bigint }
  | {
      readonly _tag: 'AdminReply'
      readonly id: number
      readonly code: number
      readonly text: string
      readonly data: Buffer
    }
  /** A line for the monitor's own log; level 0 is always shown, higher ones with debug_<subsystem>. */
  | {
      readonly _tag: 'Log'
      readonly subsystem: LogSubsystem
      readonly level: number
      readonly text: LogText
      /** Set by `Turn.reach`. */
      readonly mark?: Mark
      /** The stack of an internal error that was caught, for a crash report. Like the log, it is no part of a replay's digest. */
      readonly stack?: string
    }
  | {
      readonly _tag: 'WriteClusterLog'
      readonly entry: LogEntry
    }
  /** Reports a cluster log entry of this monitor that the quorum has not committed yet. Emitted only if a clog_to_… option is set. */
  | { readonly _tag: 'ClusterLogSent'; readonly entry: LogEntry }
  /** A prefetch hint: about `bytes` bytes of the store will soon be read, starting at `key`. */
  | { readonly _tag: 'ReadAhead'; readonly prefix: string; readonly key: string; readonly bytes: number }
  /** Runs a maintenance task, scheduled or requested by an operator; see BackgroundTask. */
  | { readonly _tag: 'Maintain'; readonly task: BackgroundTask }
  /** Requests a Resume event to continue the work later; see run-queue.ts. Several Yields for one runnable need only one Resume. */
  | { readonly _tag: 'Yield'; readonly runnable: Runnable }
  /** Hands a generator that this step has created to jobs.ts. */
  | { readonly _tag: 'StartJob'; readonly job: number; readonly work: StoreWork<unknown> }
  /** Measures the disk usage; the result arrives as the event DiskMeasured. */
  | { readonly _tag: 'MeasureDisk' }
  /** Takes a snapshot of the sockets, which arrives as the event MessengerMeasured. */
  | { readonly _tag: 'MeasureMessenger'; readonly withTcpInfo: boolean }
  | { readonly _tag: 'Trace'; readonly line: TraceStep }
  /** Stops the process; with `again`, stops everything and starts again from the data directory. */
  | { readonly _tag: 'Exit'; readonly code: number; readonly reason: string; readonly again?: true }
