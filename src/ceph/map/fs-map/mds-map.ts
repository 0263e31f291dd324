/**
 * One file system's map: its ranks, the daemons that hold them, its pools and settings.
 *
 * Grammar: versioned 5/4, fields in the order of `decodeMdsMap`; among them a u16 extended version, at least 16. Later extended
 *          versions append fields: 17 string bal_rank_mask, 18 u64 max_xattr_size, 19 u64 qdb leader, set of u64 qdb members.
 * Source: ceph src/mds/MDSMap.h, MDSMap.cc.
 */
import { byBigint, byNumber } from '#base/ordered.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import {
  type CompatSet,
  decodeCompatSet,
  EMPTY_COMPAT_SET,
  encodeCompatSet,
} from '#ceph/codec/type/compat-set.ts'
import { needsPreNautilusMaps } from '#ceph/codec/type/feature.ts'
import {
  decodeFeatureBitset,
  encodeFeatureBitset,
  type FeatureBitset,
} from '#ceph/codec/type/feature-bitset.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { decodeUtime, encodeUtime, type Utime, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { markIfSkipped } from '#ceph/codec/unknown-fields.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import { decodeMdsInfo, encodeMdsInfo, encodeOldMdsInfo, type MdsInfo } from './mds-info.ts'

/** Flags of a file system. Source: ceph src/include/ceph_fs.h CEPH_MDSMAP_*. */
export const MDSMAP_FLAG = {
  NOT_JOINABLE: 1 << 0,
  ALLOW_SNAPS: 1 << 1,
  ALLOW_MULTIMDS_SNAPS: 1 << 4,
  ALLOW_STANDBY_REPLAY: 1 << 5,
  REFUSE_CLIENT_SESSION: 1 << 6,
  REFUSE_STANDBY_FOR_ANOTHER_FS: 1 << 7,
  BALANCE_AUTOMATE: 1 << 8,
} as const

export interface MdsMap {
  readonly epoch: number
  readonly enabled: boolean
  readonly fsName: string
  /** Bits of MDSMAP_FLAG. */
  readonly flags: number
  readonly lastFailure: number
  readonly lastFailureOsdEpoch: number
  readonly created: Utime
  readonly modified: Utime
  readonly tableserver: number
  readonly root: number
  readonly sessionTimeoutSec: number
  readonly sessionAutocloseSec: number
  readonly maxFileSize: bigint
  readonly requiredClientFeatures: FeatureBitset
  readonly dataPools: readonly bigint[]
  readonly casPool: bigint
  readonly metadataPool: bigint
  readonly maxMds: number
  readonly oldMaxMds: number
  readonly standbyCountWanted: number
  readonly balancer: string
  /** All ranks of the file system: up, failed and damaged. */
  readonly in: ReadonlySet<number>
  readonly failed: ReadonlySet<number>
  readonly stopped: ReadonlySet<number>
  readonly damaged: ReadonlySet<number>
  /** Rank → gid. */
  readonly up: ReadonlyMap<number, bigint>
  /** The file system's daemons, by gid. */
  readonly mdsInfo: ReadonlyMap<bigint, MdsInfo>
  readonly everAllowedFeatures: number
  readonly explicitlyAllowedFeatures: number
  readonly inlineDataEnabled: boolean
  readonly compat: CompatSet
  /** The fields that exist since release 18. When they are absent, DEFAULT_MDS_EXTRAS applies. */
  readonly extras?: MdsMapExtras
}

export interface MdsMapExtras {
  /** bal_rank_mask: a hexadecimal bit mask of the ranks among which load is balanced; `-1` for all. */
  readonly balRankMask: string
  /** Limit for the names and values of an inode's extended attributes together, in bytes. */
  readonly maxXattrSize: bigint
  /** The daemons that keep the quiesce database, by global id; from release 19 on. */
  readonly quiesceDb?: QuiesceDb
}

export interface QuiesceDb {
  /** The leader's global id; 0 for none. */
  readonly leader: bigint
  readonly members: ReadonlySet<bigint>
}

export const DEFAULT_MDS_EXTRAS: MdsMapExtras = { balRankMask: '-1', maxXattrSize: 65536n }

/** An empty map; also sent to daemons without a file system. */
export const EMPTY_MDS_MAP: MdsMap = {
  epoch: 0,
  enabled: false,
  fsName: 'cephfs',
  flags: MDSMAP_FLAG.ALLOW_SNAPS | MDSMAP_FLAG.ALLOW_MULTIMDS_SNAPS,
  lastFailure: 0,
  lastFailureOsdEpoch: 0,
  created: UTIME_ZERO,
  modified: UTIME_ZERO,
  tableserver: 0,
  root: 0,
  sessionTimeoutSec: 60,
  sessionAutocloseSec: 300,
  maxFileSize: 1n << 40n,
  requiredClientFeatures: new Set(),
  dataPools: [],
  casPool: -1n,
  metadataPool: -1n,
  maxMds: 1,
  oldMaxMds: 0,
  standbyCountWanted: -1,
  balancer: '',
  in: new Set(),
  failed: new Set(),
  stopped: new Set(),
  damaged: new Set(),
  up: new Map(),
  mdsInfo: new Map(),
  everAllowedFeatures: 0,
  explicitlyAllowedFeatures: 0,
  inlineDataEnabled: false,
  compat: EMPTY_COMPAT_SET,
}

const STRUCT_V = 5
const COMPAT = 4
const EXTENDED_V = 16
const EXTENDED_V_RANK_MASK = 17
const EXTENDED_V_XATTR_SIZE = 18
const EXTENDED_V_QUIESCE_DB = 19

export const decodeMdsMap = (r: Reader): MdsMap =>
  markIfSkipped(r, () =>
    r.versioned(STRUCT_V, () => {
      const leadingFields = {
        epoch: r.u32(),
        flags: r.u32(),
        lastFailure: r.u32(),
        root: r.i32(),
        sessionTimeoutSec: r.u32(),
        sessionAutocloseSec: r.u32(),
        maxFileSize: r.u64(),
        maxMds: r.i32(),
        mdsInfo: r.map(r.u64, decodeMdsInfo),
        dataPools: r.array(r.i64),
        casPool: r.i64(),
      }
      const extendedV = r.u16()
      if (!r.failed && extendedV < EXTENDED_V) r.bad(`unsupported MDSMap extended version ${extendedV}`)
      const middleFields = {
        compat: decodeCompatSet(r),
        metadataPool: r.i64(),
        created: decodeUtime(r),
        modified: decodeUtime(r),
        tableserver: r.i32(),
        in: r.set(r.i32),
      }
      r.map(r.i32, r.i32)
      const rest = decodeRest(r)
      const hasExtras = extendedV >= EXTENDED_V_RANK_MASK
      return {
        ...leadingFields,
        ...middleFields,
        ...rest,
        ...(hasExtras ? { extras: decodeExtras(r, extendedV) } : {}),
      }
    }),
  )

const decodeExtras = (r: Reader, extendedV: number): MdsMapExtras => ({
  balRankMask: r.string(),
  maxXattrSize: extendedV >= EXTENDED_V_XATTR_SIZE ? r.u64() : DEFAULT_MDS_EXTRAS.maxXattrSize,
  ...(extendedV >= EXTENDED_V_QUIESCE_DB ? { quiesceDb: { leader: r.u64(), members: r.set(r.u64) } } : {}),
})

const decodeRest = (r: Reader) => {
  const fields = {
    up: r.map(r.i32, r.u64),
    failed: r.set(r.i32),
    stopped: r.set(r.i32),
    lastFailureOsdEpoch: r.u32(),
    everAllowedFeatures: r.u8(),
    explicitlyAllowedFeatures: r.u8(),
    inlineDataEnabled: r.bool(),
    enabled: r.bool(),
    fsName: r.string(),
    damaged: r.set(r.i32),
    balancer: r.string(),
    standbyCountWanted: r.i32(),
    oldMaxMds: r.i32(),
  }
  r.u8()
  return { ...fields, requiredClientFeatures: decodeFeatureBitset(r) }
}

const i32 = (w: Writer, n: number): void => w.i32(n)
const encodeRanks = (w: Writer, set: ReadonlySet<number>): void => w.set(set, byNumber, i32)

export const encodeMdsMap = (w: Writer, map: MdsMap, encodeInfo = encodeMdsInfo): void =>
  w.versioned(STRUCT_V, COMPAT, () => {
    w.u32(map.epoch)
    w.u32(map.flags)
    w.u32(map.lastFailure)
    w.i32(map.root)
    w.u32(map.sessionTimeoutSec)
    w.u32(map.sessionAutocloseSec)
    w.u64(map.maxFileSize)
    w.i32(map.maxMds)
    w.map(map.mdsInfo, byBigint, (out, gid) => out.u64(gid), encodeInfo)
    w.array(map.dataPools, (out, pool) => out.i64(pool))
    w.i64(map.casPool)
    w.u16(extendedVersion(map))
    encodeCompatSet(w, map.compat)
    w.i64(map.metadataPool)
    encodeUtime(w, map.created)
    encodeUtime(w, map.modified)
    w.i32(map.tableserver)
    encodeRanks(w, map.in)
    encodeRest(w, map)
  })

const extendedVersion = ({ extras }: MdsMap): number => {
  if (extras === undefined) return EXTENDED_V
  return extras.quiesceDb === undefined ? EXTENDED_V_XATTR_SIZE : EXTENDED_V_QUIESCE_DB
}

const encodeRest = (w: Writer, map: MdsMap): void => {
  // inc: the incarnations, which old decoders require for every rank.
  w.map(new Map([...map.in].map((rank) => [rank, map.epoch])), byNumber, i32, i32)
  w.map(map.up, byNumber, i32, (out, gid) => out.u64(gid))
  encodeRanks(w, map.failed)
  encodeRanks(w, map.stopped)
  w.u32(map.lastFailureOsdEpoch)
  w.u8(map.everAllowedFeatures)
  w.u8(map.explicitlyAllowedFeatures)
  w.bool(map.inlineDataEnabled)
  w.bool(map.enabled)
  w.string(map.fsName)
  encodeRanks(w, map.damaged)
  w.string(map.balancer)
  w.i32(map.standbyCountWanted)
  w.i32(map.oldMaxMds)
  // min_compat_client, which was replaced by required_client_features.
  w.u8(RELEASE.unknown)
  encodeFeatureBitset(w, map.requiredClientFeatures)
  if (map.extras !== undefined) encodeExtras(w, map.extras)
}

const encodeExtras = (w: Writer, { balRankMask, maxXattrSize, quiesceDb }: MdsMapExtras): void => {
  w.string(balRankMask)
  w.u64(maxXattrSize)
  if (quiesceDb === undefined) return
  w.u64(quiesceDb.leader)
  w.set(quiesceDb.members, byBigint, (out, gid) => out.u64(gid))
}

export const mdsMapBytes = (map: MdsMap): Buffer => toBytes((w) => encodeMdsMap(w, map))

/** Encodes the map for a peer with these features. */
export const mdsMapBytesFor = (map: MdsMap, features: bigint): Buffer =>
  toBytes((w) => encodeMdsMap(w, map, needsPreNautilusMaps(features) ? encodeOldMdsInfo : encodeMdsInfo))
