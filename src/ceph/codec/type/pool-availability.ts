/**
 * The uptime and downtime of each pool, as tracked by Tentacle monitors.
 *
 * Grammar: map u64 pool → versioned 1/1 { string name, utime started_at, u64 uptime, utime last_uptime, u64 downtime,
 *          utime last_downtime, u64 num_failures, bool is_avail }.
 * Units: seconds.
 * Source: ceph src/mon/PoolAvailability.cc.
 */
import { byBigint } from '#base/ordered.ts'
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'
import { decodeUtime, encodeUtime, type Utime } from './utime.ts'

export interface PoolAvailability {
  readonly name: string
  readonly startedAt: Utime
  readonly uptimeSec: bigint
  /** The time up to which `uptimeSec` has been counted; likewise `lastDowntime` for `downtimeSec`. */
  readonly lastUptime: Utime
  readonly downtimeSec: bigint
  readonly lastDowntime: Utime
  readonly failureCount: bigint
  readonly isAvailable: boolean
}

/** The availability of each pool, indexed by pool id. */
export type PoolAvailabilities = ReadonlyMap<bigint, PoolAvailability>

const decodePoolAvailability = (r: Reader): PoolAvailability =>
  r.versioned(1, () => ({
    name: r.string(),
    startedAt: decodeUtime(r),
    uptimeSec: r.u64(),
    lastUptime: decodeUtime(r),
    downtimeSec: r.u64(),
    lastDowntime: decodeUtime(r),
    failureCount: r.u64(),
    isAvailable: r.bool(),
  }))

const encodePoolAvailability = (w: Writer, pool: PoolAvailability): void =>
  w.versioned(1, 1, () => {
    w.string(pool.name)
    encodeUtime(w, pool.startedAt)
    w.u64(pool.uptimeSec)
    encodeUtime(w, pool.lastUptime)
    w.u64(pool.downtimeSec)
    encodeUtime(w, pool.lastDowntime)
    w.u64(pool.failureCount)
    w.bool(pool.isAvailable)
  })

export const decodePoolAvailabilities = (r: Reader): PoolAvailabilities =>
  r.map(r.u64, decodePoolAvailability)

export const encodePoolAvailabilities = (w: Writer, pools: PoolAvailabilities): void =>
  w.map(pools, byBigint, (out, id) => out.u64(id), encodePoolAvailability)
