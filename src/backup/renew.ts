/**
 * Makes the store of a backup, or of a monitor that has lost its majority, one from which a monitor can go on, although the
 * cluster may have done so since.
 *
 *   osdmap    the newest one of the OSDs, with its own epoch: so the monitor still notices an OSD that has a newer one
 *   others    daemons ignore maps that are not newer than theirs, so the next numbers are far above the last ones
 *   monmap    only those that are left: the lost ones must not be waited for
 *   Paxos     no earlier versions: a new monitor must copy the store, and not repeat what led to the backup. A value that was not
 *             committed yet may undo all this, and is dropped.
 */
import * as E from 'fp-ts/lib/Either.js'
import { finished } from '../base/work.ts'
import { decodeFrom } from '../codec/reader.ts'
import { utimeOfMs } from '../codec/type/utime.ts'
import { encoded } from '../codec/writer.ts'
import { authIncrementalsWork } from '../auth/auth-version.ts'
import { type FsMap, fsMapBytes } from '../map/fs-map/fs-map.ts'
import { decodeMgrMap, type MgrMap, mgrMapBytes } from '../map/mgr-map/mgr-map.ts'
import { removeMon } from '../map/mon-map/edit.ts'
import type { MonMap } from '../map/mon-map/mon-map.ts'
import type { OsdMap } from '../map/osd-map/osd-map.ts'
import { lostMonitorsOp } from '../monitor/quorum/lost-majority.ts'
import { PAXOS_PREFIX } from '../paxos/state.ts'
import type { ServiceName } from '../service/contract.ts'
import { deltaBytes } from '../service/kv/delta.ts'
import { readFsMap } from '../service/mdsmap/read-fs-map.ts'
import { encodeCreatingPgs, NO_CREATING_PGS } from '../service/osdmap/pg/creating-pgs/creating-pgs.ts'
import {
  erase,
  eraseRange,
  type Op,
  put,
  putU64,
  transactionBytes,
  transactionOf,
} from '../store/transaction.ts'
import type { StoreView } from '../store/view.ts'
import { newMonMapOps } from '../cli/monmap-file.ts'

/** More versions than a cluster makes between two backups. */
const AHEAD = 10_000n
/**
 * Statistics have a new version every two seconds, and a client's `statfs` waits for the last one that it has seen.
 * Source: ceph src/osdc/Objecter.cc Objecter::_fs_stats_submit.
 */
const STATS_AHEAD = 100_000_000n
/** Clients keep their global ids, and no other may get one of them. */
const GLOBAL_IDS_AHEAD = 1_000_000n

/** An osdmap, and its bytes as an OSD has them. */
export interface FullOsdmap {
  readonly map: OsdMap
  readonly bytes: Buffer
}

interface Restored {
  /** The monitors that go on. */
  readonly names: readonly string[]
  readonly monmap: MonMap
  /** From the OSDs, if it is newer than that of the backup. */
  readonly osdmap: FullOsdmap | undefined
  readonly maxGlobalId: bigint
  readonly nowMs: number
}

export const renewal = (store: StoreView, restored: Restored): readonly Op[] => [
  ...paxosAhead(store),
  ...monmapAlone(store, restored),
  ...(restored.osdmap === undefined ? [] : newestOsdmap(restored.osdmap)),
  ...mapsAhead(store),
  ...countersAhead(store),
  ...globalIdsAhead(store, restored.maxGlobalId),
]

/** Versions have decimal numbers as their keys; all other keys begin with letters. */
const noVersions = (prefix: string): Op => eraseRange(prefix, '0', ':')

const onlyVersion = (prefix: string, version: bigint, bytes: Buffer): readonly Op[] => [
  noVersions(prefix),
  put(prefix, version.toString(), bytes),
  putU64(prefix, 'first_committed', version),
  putU64(prefix, 'last_committed', version),
]

const paxosAhead = (store: StoreView): readonly Op[] => [
  ...onlyVersion(
    PAXOS_PREFIX,
    store.u64(PAXOS_PREFIX, 'last_committed') + AHEAD,
    transactionBytes(transactionOf([])),
  ),
  erase(PAXOS_PREFIX, 'pending_v'),
  erase(PAXOS_PREFIX, 'pending_pn'),
]

const monmapAlone = (store: StoreView, { names, monmap, nowMs }: Restored): readonly Op[] => {
  const others = monmap.ranks.filter((other) => !names.includes(other))
  // There are no other monitors that could still know a removed rank.
  const alone = {
    ...others.reduce(removeMon, monmap),
    removedRanks: new Set<number>(),
    lastChanged: utimeOfMs(nowMs),
  }
  const lost = [...monmap.mons.values()].filter(({ name }) => others.includes(name))
  return [
    ...newMonMapOps(alone, store.u64('monmap', 'last_committed') + AHEAD),
    ...(lost.length === 0 ? [] : [lostMonitorsOp(lost, nowMs)]),
  ]
}

/** Makes this the first and last osdmap of a store. */
export const onlyOsdmap = ({ map, bytes }: FullOsdmap): readonly Op[] => {
  const epoch = BigInt(map.epoch)
  return [
    noVersions('osdmap'),
    eraseRange('osdmap', 'full_', 'full`'),
    erase('osdmap', 'osdmap_manifest'),
    put('osdmap', `full_${epoch}`, bytes),
    putU64('osdmap', 'full_latest', epoch),
    putU64('osdmap', 'first_committed', epoch),
    putU64('osdmap', 'last_committed', epoch),
  ]
}

/** All pools count as created: an OSD that is told to create a placement group whose data is elsewhere may begin an empty one. */
const newestOsdmap = ({ map, bytes }: FullOsdmap): readonly Op[] => {
  const creating = { ...NO_CREATING_PGS, lastScanEpoch: map.epoch, createdPools: new Set(map.pools.keys()) }
  return [
    ...onlyOsdmap({ map, bytes }),
    put(
      'osd_pg_creating',
      'creating',
      encoded((w) => encodeCreatingPgs(w, creating)),
    ),
  ]
}

const mapsAhead = (store: StoreView): readonly Op[] => [
  ...mapAhead(store, 'mdsmap', (bytes, epoch) =>
    E.map((map: FsMap) => fsMapBytes(withEpoch(map, epoch)))(readFsMap(bytes)),
  ),
  ...mapAhead(store, 'mgr', (bytes, epoch) =>
    E.map((map: MgrMap) => mgrMapBytes({ ...map, epoch }))(decodeFrom(decodeMgrMap, bytes)),
  ),
]

const mapAhead = (
  store: StoreView,
  service: ServiceName,
  renumbered: (bytes: Buffer, epoch: number) => E.Either<unknown, Buffer>,
): readonly Op[] => {
  const last = store.u64(service, 'last_committed')
  const before = store.get(service, last.toString())
  if (before === undefined) return []
  const after = renumbered(before, Number(last + AHEAD))
  return E.isLeft(after) ? [] : onlyVersion(service, last + AHEAD, after.right)
}

/** Metadata servers compare the epoch of their own file system. */
const withEpoch = (map: FsMap, epoch: number): FsMap => ({
  ...map,
  epoch,
  filesystems: new Map(
    [...map.filesystems].map(([id, fs]) => [id, { ...fs, mdsMap: { ...fs.mdsMap, epoch } }] as const),
  ),
})

/** Managers and clients are told of changes since the version that they know. */
const countersAhead = (store: StoreView): readonly Op[] => {
  const config = store.u64('config', 'last_committed')
  const kv = store.u64('kv', 'last_committed')
  const stats = store.u64('mgrstat', 'last_committed')
  const lastStats = store.get('mgrstat', stats.toString())
  return [
    ...(lastStats === undefined ? [] : onlyVersion('mgrstat', stats + STATS_AHEAD, lastStats)),
    ...(config === 0n
      ? []
      : ['first_committed', 'last_committed'].map((key) => putU64('config', key, config + AHEAD))),
    ...(kv === 0n ? [] : onlyVersion('kv', kv + AHEAD, deltaBytes(new Map()))),
  ]
}

const globalIdsAhead = (store: StoreView, maxGlobalId: bigint): readonly Op[] => {
  const version = store.u64('auth', 'last_committed') + 1n
  const ahead = { _tag: 'GlobalId', maxGlobalId: maxGlobalId + GLOBAL_IDS_AHEAD } as const
  return [
    put('auth', version.toString(), finished(authIncrementalsWork([ahead]))),
    putU64('auth', 'last_committed', version),
  ]
}
