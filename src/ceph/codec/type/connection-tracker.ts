/**
 * The connectivity scores that monitors exchange and store.
 *
 * Grammar: ConnectionReport = versioned 1/1 { i32 rank, map i32 → bool current, map i32 → f64 history, u32 epoch,
 *            u64 version }
 *          ConnectionTracker = versioned 1/1 { i32 rank, u32 epoch, u64 version, f64 half life,
 *            map i32 → ConnectionReport }
 * Source: ceph src/mon/ConnectionTracker.h, ConnectionTracker.cc.
 */
import { memoize } from '#base/memo.ts'
import { byNumber } from '#base/ordered.ts'
import type { Reader } from '../reader.ts'
import { toBytes, type Writer } from '../writer.ts'

export interface ConnectionReport {
  readonly rank: number
  /** Peer rank → whether the peer responded to the latest ping. */
  readonly current: ReadonlyMap<number, boolean>
  /** Peer rank → connection score, from 0 (never reachable) to 1 (always reachable). */
  readonly history: ReadonlyMap<number, number>
  readonly epoch: number
  readonly version: bigint
}

export interface ConnectionTracker {
  readonly rank: number
  readonly epoch: number
  readonly version: bigint
  /** Half-life of the connection scores, in seconds. */
  readonly halfLife: number
  readonly reports: ReadonlyMap<number, ConnectionReport>
}

export const decodeConnectionReport = (r: Reader): ConnectionReport =>
  r.versioned(1, () => ({
    rank: r.i32(),
    current: r.map(r.i32, r.bool),
    history: r.map(r.i32, r.f64),
    epoch: r.u32(),
    version: r.u64(),
  }))

const encodeRank = (w: Writer, rank: number): void => w.i32(rank)

export const encodeConnectionReport = (w: Writer, report: ConnectionReport): void =>
  w.versioned(1, 1, () => {
    w.i32(report.rank)
    w.map(report.current, byNumber, encodeRank, (out, alive) => out.bool(alive))
    w.map(report.history, byNumber, encodeRank, (out, score) => out.f64(score))
    w.u32(report.epoch)
    w.u64(report.version)
  })

export const decodeConnectionTracker = (r: Reader): ConnectionTracker =>
  r.versioned(1, () => ({
    rank: r.i32(),
    epoch: r.u32(),
    version: r.u64(),
    halfLife: r.f64(),
    reports: r.map(r.i32, decodeConnectionReport),
  }))

export const encodeConnectionTracker = (w: Writer, tracker: ConnectionTracker): void =>
  w.versioned(1, 1, () => {
    w.i32(tracker.rank)
    w.u32(tracker.epoch)
    w.u64(tracker.version)
    w.f64(tracker.halfLife)
    w.map(tracker.reports, byNumber, encodeRank, encodeConnectionReport)
  })

/** Every ping and heartbeat carries the scores, which change less often. */
export const trackerBytes = memoize((tracker: ConnectionTracker): Buffer =>
  toBytes((w) => encodeConnectionTracker(w, tracker)),
)
