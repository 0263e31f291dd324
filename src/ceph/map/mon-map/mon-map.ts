/**
 * The monmap: the cluster's monitors, their addresses and their ranks.
 *
 * Grammar: MonMap = versioned 9/6 or 10/6 { uuid fsid, u32 epoch, utime last_changed, utime created, mon_feature_t persistent,
 *            mon_feature_t optional, map string → mon_info_t, array of string ranks, u8 min_mon_release,
 *            set of i32 removed_ranks, u8 strategy, set of string disallowed_leaders, bool stretch_mode,
 *            string tiebreaker, set of string marked_down, version 10: CipherPolicy }
 *          mon_info_t = versioned 5/1 or 6/1 { string name, addrvec, u16 priority, u16 weight,
 *            map string → string crush_loc, version 6: utime time_added }
 * Source: ceph src/mon/MonMap.cc, MonMap.h. Maps older than version 6 (Mimic) are refused.
 */
import { byBytes, byNumber } from '#base/ordered.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import {
  decodeEntityAddrvec,
  encodeEntityAddrvec,
  encodeOnlyLegacyAddr,
  type EntityAddrvec,
} from '#ceph/codec/type/entity-addr.ts'
import { encodeEntityNumber, ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { needsPreNautilusMaps } from '#ceph/codec/type/feature.ts'
import { decodeMonFeature, encodeMonFeature } from '#ceph/codec/type/mon-feature.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { decodeUtime, encodeUtime, type Utime, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { decodeUuid, encodeUuid, UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import { markIfSkipped } from '#ceph/codec/unknown-fields.ts'
import { memoizeEncoder, type Writer } from '#ceph/codec/writer.ts'
import { type CipherPolicy, decodeCipherPolicy, encodeCipherPolicy } from './cipher-policy.ts'
import { releaseOfMonFeatures } from './mon-feature.ts'

export interface MonInfo {
  readonly name: string
  readonly publicAddrs: EntityAddrvec
  /** Clients prefer the monitors with the lowest value. */
  readonly priority: number
  readonly weight: number
  /** The monitor's CRUSH location: bucket type → bucket name. */
  readonly crushLoc: ReadonlyMap<string, string>
  /** When the monitor was added; since 19.2.4. */
  readonly timeAdded?: Utime
}

export const ELECTION_STRATEGY = { classic: 1, disallow: 2, connectivity: 3 } as const

export interface MonMap {
  readonly fsid: string
  /** 0 until the first commit. */
  readonly epoch: number
  readonly lastChanged: Utime
  readonly created: Utime
  readonly persistentFeatures: bigint
  readonly optionalFeatures: bigint
  readonly mons: ReadonlyMap<string, MonInfo>
  /** Names in the order of their ranks. */
  readonly ranks: readonly string[]
  readonly minMonRelease: number
  readonly removedRanks: ReadonlySet<number>
  /** One of ELECTION_STRATEGY. */
  readonly strategy: number
  readonly disallowedLeaders: ReadonlySet<string>
  readonly stretchModeEnabled: boolean
  readonly tiebreakerMon: string
  readonly stretchMarkedDownMons: ReadonlySet<string>
  /** The cephx key types, since 19.2.6 and 20.2.4. A map that was decoded without this field is also encoded without it. */
  readonly ciphers?: CipherPolicy
}

/** The initial value, before any map is known. */
export const EMPTY_MON_MAP: MonMap = {
  fsid: UUID_ZERO,
  epoch: 0,
  lastChanged: UTIME_ZERO,
  created: UTIME_ZERO,
  persistentFeatures: 0n,
  optionalFeatures: 0n,
  mons: new Map(),
  ranks: [],
  minMonRelease: RELEASE.unknown,
  removedRanks: new Set(),
  strategy: ELECTION_STRATEGY.classic,
  disallowedLeaders: new Set(),
  stretchModeEnabled: false,
  tiebreakerMon: '',
  stretchMarkedDownMons: new Set(),
}

export const decodeMonInfo = (r: Reader): MonInfo =>
  r.versioned(6, (structV) => ({
    name: r.string(),
    publicAddrs: decodeEntityAddrvec(r),
    priority: structV >= 2 ? r.u16() : 0,
    weight: structV >= 4 ? r.u16() : 0,
    crushLoc: structV >= 5 ? r.map(r.string, r.string) : new Map(),
    ...(structV >= 6 ? { timeAdded: decodeUtime(r) } : {}),
  }))

export const encodeMonInfo = (w: Writer, mon: MonInfo): void =>
  w.versioned(mon.timeAdded === undefined ? 5 : 6, 1, () => {
    w.string(mon.name)
    encodeEntityAddrvec(w, mon.publicAddrs)
    w.u16(mon.priority)
    w.u16(mon.weight)
    w.map(mon.crushLoc, byBytes, putString, putString)
    if (mon.timeAdded !== undefined) encodeUtime(w, mon.timeAdded)
  })

const putString = (w: Writer, text: string): void => w.string(text)
const VERSION_OLDEST = 6

export const decodeMonMap = (r: Reader): MonMap =>
  markIfSkipped(r, () =>
    r.versioned(10, (structV) => {
      if (structV < VERSION_OLDEST) r.bad(`unsupported MonMap version ${structV}`)
      const fsid = decodeUuid(r)
      const epoch = r.u32()
      const lastChanged = decodeUtime(r)
      const created = decodeUtime(r)
      const persistentFeatures = decodeMonFeature(r)
      const optionalFeatures = decodeMonFeature(r)
      const mons = r.map(r.string, decodeMonInfo)
      const ranks = r.array(r.string)
      const minMonRelease = structV >= 7 ? r.u8() : releaseOfMonFeatures(persistentFeatures)
      const since8 = structV >= 8
      const since9 = structV >= 9
      if (ranks.some((name) => !mons.has(name))) r.bad('a rank without a monitor')
      return {
        fsid,
        epoch,
        lastChanged,
        created,
        persistentFeatures,
        optionalFeatures,
        mons,
        ranks,
        minMonRelease,
        removedRanks: since8 ? r.set(r.i32) : new Set(),
        strategy: since8 ? r.u8() : ELECTION_STRATEGY.classic,
        disallowedLeaders: since8 ? r.set(r.string) : new Set(),
        stretchModeEnabled: since9 && r.bool(),
        tiebreakerMon: since9 ? r.string() : '',
        stretchMarkedDownMons: since9 ? r.set(r.string) : new Set(),
        ...(structV >= 10 ? { ciphers: decodeCipherPolicy(r) } : {}),
      }
    }),
  )

export const encodeMonMap = (w: Writer, map: MonMap): void =>
  w.versioned(map.ciphers === undefined ? 9 : 10, 6, () => {
    encodeUuid(w, map.fsid)
    w.u32(map.epoch)
    encodeUtime(w, map.lastChanged)
    encodeUtime(w, map.created)
    encodeMonFeature(w, map.persistentFeatures)
    encodeMonFeature(w, map.optionalFeatures)
    w.map(map.mons, byBytes, putString, encodeMonInfo)
    w.array(map.ranks, putString)
    w.u8(map.minMonRelease)
    w.set(map.removedRanks, byNumber, (out, rank) => out.i32(rank))
    w.u8(map.strategy)
    w.set(map.disallowedLeaders, byBytes, putString)
    w.bool(map.stretchModeEnabled)
    w.string(map.tiebreakerMon)
    w.set(map.stretchMarkedDownMons, byBytes, putString)
    if (map.ciphers !== undefined) encodeCipherPolicy(w, map.ciphers)
  })

/**
 * Encodes the map in version 1, for peers with `needsPreNautilusMaps`.
 * Grammar: u16 1, uuid fsid, u32 epoch, array of { entity_name_t, entity_addr_t } by rank, utime × 2.
 */
const encodeOldMonMap = (w: Writer, map: MonMap): void => {
  w.u16(1)
  encodeUuid(w, map.fsid)
  w.u32(map.epoch)
  w.array([...map.ranks.entries()], (out, [rank, name]) => {
    encodeEntityNumber(out, { type: ENTITY_TYPE.mon, num: BigInt(rank) })
    encodeOnlyLegacyAddr(out, map.mons.get(name)?.publicAddrs ?? [])
  })
  encodeUtime(w, map.lastChanged)
  encodeUtime(w, map.created)
}

// The encodings are cached, because every client gets the map twice when it connects.
const oldMonMapBytes = memoizeEncoder(encodeOldMonMap)

/** Encodes the map. These bytes are sent to peers, stored, and compared in probes. */
export const monMapBytes = memoizeEncoder(encodeMonMap)

/** Encodes the map for a peer with these features. */
export const monMapBytesFor = (map: MonMap, features: bigint): Buffer =>
  needsPreNautilusMaps(features) ? oldMonMapBytes(map) : monMapBytes(map)

/** Default ports of monitors. Source: ceph src/msg/msg_types.h CEPH_MON_PORT_IANA, CEPH_MON_PORT_LEGACY. */
export const MON_PORT = { msgr2: 3300, legacy: 6789 } as const

/** Whether a monitor is disallowed as leader. In stretch mode that includes the tiebreaker and the monitors of a site that is down. */
export const isDisallowedLeader = (map: MonMap, name: string): boolean =>
  map.disallowedLeaders.has(name) ||
  (map.stretchModeEnabled && (name === map.tiebreakerMon || map.stretchMarkedDownMons.has(name)))
