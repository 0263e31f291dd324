/**
 * Lines of the cluster log, and the stored summary of the newest ones.
 *
 * Grammar: LogEntry = versioned 5/5 { EntityName, entity_name_t rank, addrvec, utime stamp, u64 seq, u16 prio,
 *            string msg, string channel }
 *          LogSummary = versioned 3/3 or 4/3 { u64 version, u64 seq, map string channel → list of (u64 seq, LogEntry),
 *            version 4: map string channel → (u64 first, u64 end), versioned 1/1 { array of LogEntryKey } }
 *          LogEntryKey = { entity_name_t rank, utime stamp, u64 seq }
 * Source: ceph src/common/LogEntry.h, LogEntry.cc.
 */
import { byBytes } from '#base/ordered.ts'
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'
import { decodeEntityAddrvec, encodeEntityAddrvec, type EntityAddrvec } from './entity-addr.ts'
import {
  decodeEntityName,
  decodeEntityNumber,
  encodeEntityName,
  encodeEntityNumber,
  type EntityName,
  type EntityNumber,
} from './entity-name.ts'
import { decodeUtime, encodeUtime, type Utime } from './utime.ts'

/** Wire values. Source: ceph src/common/LogEntry.h clog_type. */
export const CLOG = { debug: 0, info: 1, sec: 2, warn: 3, error: 4 } as const

export interface LogEntry {
  readonly name: EntityName
  readonly rank: EntityNumber
  readonly addrs: EntityAddrvec
  readonly stamp: Utime
  readonly seq: bigint
  /** See CLOG. */
  readonly prio: number
  readonly msg: string
  /** `cluster`, `audit`, `cephadm`, …; empty counts as `cluster`. */
  readonly channel: string
}

export interface LogSummary {
  readonly version: bigint
  /** Sequence number of the newest entry. */
  readonly seq: bigint
  /** Newest entries by channel, in the order in which they were committed, each with its sequence number. */
  readonly tailByChannel: ReadonlyMap<string, readonly (readonly [seq: bigint, entry: LogEntry])[]>
  /** Present since release 17, in which each line has its own key in the store. */
  readonly index?: LogIndex
}

export interface LogIndex {
  /** Channel → the numbers of its lines in the store, counted from 0: the first line kept, and the next line to be written. */
  readonly bounds: ReadonlyMap<string, LogBounds>
  /** Keys of the newest lines, oldest first, to recognize duplicates. */
  readonly recentKeys: readonly LogEntryKey[]
}

export interface LogBounds {
  readonly first: bigint
  readonly end: bigint
}

/** Identifies a log entry: duplicates of an entry have equal keys. */
export type LogEntryKey = Pick<LogEntry, 'rank' | 'stamp' | 'seq'>

export const EMPTY_LOG_SUMMARY: LogSummary = { version: 0n, seq: 0n, tailByChannel: new Map() }

const LOG_ENTRY_V = 5
const LOG_SUMMARY_V = 3
const LOG_SUMMARY_V_INDEX = 4

/** Decodes a LogEntry. Versions below 5 are rejected: no supported peer writes them. */
export const decodeLogEntry = (r: Reader): LogEntry =>
  r.versioned(LOG_ENTRY_V, (structV) => {
    if (structV < LOG_ENTRY_V) r.bad(`unsupported LogEntry version ${structV}`)
    return {
      name: decodeEntityName(r),
      rank: decodeEntityNumber(r),
      addrs: decodeEntityAddrvec(r),
      stamp: decodeUtime(r),
      seq: r.u64(),
      prio: r.u16(),
      msg: r.string(),
      channel: r.string(),
    }
  })

export const encodeLogEntry = (w: Writer, entry: LogEntry): void =>
  w.versioned(LOG_ENTRY_V, LOG_ENTRY_V, () => {
    encodeEntityName(w, entry.name)
    encodeEntityNumber(w, entry.rank)
    encodeEntityAddrvec(w, entry.addrs)
    encodeUtime(w, entry.stamp)
    w.u64(entry.seq)
    w.u16(entry.prio)
    w.string(entry.msg)
    w.string(entry.channel)
  })

export const decodeLogSummary = (r: Reader): LogSummary =>
  r.versioned(LOG_SUMMARY_V_INDEX, (structV) => {
    if (structV < LOG_SUMMARY_V) r.bad(`unsupported LogSummary version ${structV}`)
    return {
      version: r.u64(),
      seq: r.u64(),
      tailByChannel: r.map(r.string, () => r.array(() => [r.u64(), decodeLogEntry(r)] as const)),
      ...(structV >= LOG_SUMMARY_V_INDEX ? { index: decodeLogIndex(r) } : {}),
    }
  })

const decodeLogIndex = (r: Reader): LogIndex => ({
  bounds: r.map(r.string, () => ({ first: r.u64(), end: r.u64() })),
  recentKeys: r.versioned(1, () => r.array(decodeLogEntryKey)),
})

const decodeLogEntryKey = (r: Reader): LogEntryKey => ({
  rank: decodeEntityNumber(r),
  stamp: decodeUtime(r),
  seq: r.u64(),
})

export const encodeLogSummary = (w: Writer, summary: LogSummary): void =>
  w.versioned(summary.index === undefined ? LOG_SUMMARY_V : LOG_SUMMARY_V_INDEX, LOG_SUMMARY_V, () => {
    w.u64(summary.version)
    w.u64(summary.seq)
    w.map(
      summary.tailByChannel,
      byBytes,
      (out, channel) => out.string(channel),
      (out, tail) =>
        out.array(tail, (o, [seq, entry]) => {
          o.u64(seq)
          encodeLogEntry(o, entry)
        }),
    )
    if (summary.index !== undefined) encodeLogIndex(w, summary.index)
  })

const encodeLogIndex = (w: Writer, { bounds, recentKeys }: LogIndex): void => {
  w.map(
    bounds,
    byBytes,
    (out, channel) => out.string(channel),
    (out, { first, end }) => {
      out.u64(first)
      out.u64(end)
    },
  )
  w.versioned(1, 1, () => w.array(recentKeys, encodeLogEntryKey))
}

const encodeLogEntryKey = (w: Writer, { rank, stamp, seq }: LogEntryKey): void => {
  encodeEntityNumber(w, rank)
  encodeUtime(w, stamp)
  w.u64(seq)
}
