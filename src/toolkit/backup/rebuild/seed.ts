/** The store that a rebuild passes through the code of `restore`: a monmap, keys and file systems, as if it were a very old backup. */
import { randomBytes } from 'node:crypto'
import { finishWork } from '#base/work.ts'
import { toAuthIncremental } from '#ceph/auth/auth-incremental.ts'
import { encodeAuthIncrementalsWork } from '#ceph/auth/auth-version.ts'
import { generateKey } from '#ceph/auth/crypto-key.ts'
import { capsMapOf, entryOf, type KeyMap, keyMapOf } from '#ceph/auth/entity-auth.ts'
import { firstGlobalIdOfRebuild } from '#ceph/auth/global-id.ts'
import { initialChanges, withoutMonKey } from '#ceph/auth/initial-keys.ts'
import { MON_ENTITY } from '#ceph/auth/key-server.ts'
import { addEntity } from '#ceph/auth/key-server-data.ts'
import { printKeyring } from '#ceph/auth/keyring.ts'
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { msOfUtime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import type { Options } from '#ceph/config/options.ts'
import { POINT_RELEASE_FEATURES } from '#ceph/map/ceph-version.ts'
import { type FsMap, fsMapBytes } from '#ceph/map/fs-map/fs-map.ts'
import { initialMonMap, withRaisedRelease } from '#ceph/map/mon-map/edit.ts'
import { MON_FEATURE } from '#ceph/map/mon-map/mon-feature.ts'
import { type MonInfo, type MonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { NEWEST_RELEASE, releaseInfoOf } from '#ceph/map/release.ts'
import { type Op, putU64 } from '#ceph/store/transaction.ts'
import { withCiphersForKeys } from '#daemon/start/mkfs-ciphers.ts'
import { identityOps } from '#daemon/store/new-store.ts'
import { authOptions } from '#service/auth/auth-options.ts'
import { FORMAT_VERSION } from '#service/auth/encode.ts'
import { getOrThrow, type PrintLine } from '../errors.ts'
import { singleVersionOps } from '../renew.ts'

/**
 * An MDS's requests contain the epoch at which it got its rank, and an OSD takes a known request for a repetition. The epoch jumps by the
 * cluster's age like all others, and begins above the jumps of a hundred earlier restores.
 * Source: ceph src/mds/MDSRank.cc MDSRankDispatcher::handle_mds_map, which passes it to Objecter::set_client_incarnation.
 */
const FSMAP_EPOCH = 1_000_000

/**
 * The monmap is dated at the cluster's creation, because `renewalOps` measures the age from it. It requires no feature of a point release
 * unless a key needs one, so that each monitor of the release starts.
 */
export const seedMonMap = (
  osdmap: OsdMap,
  mon: MonInfo,
  keys: KeyMap,
  options: Options,
  say: PrintLine,
): MonMap => {
  if (osdmap.stretchMode.enabled)
    throw new Error(
      'the cluster is in stretch mode, and the OSDs know neither the tiebreaker nor the sites of the monitors: restore a backup or a vault',
    )
  const required = Math.max(osdmap.requireOsdRelease, RELEASE.pacific)
  if (required > NEWEST_RELEASE.release)
    throw new Error(
      `the OSDs have release ${required}, but Monclave knows none after ${releaseName(NEWEST_RELEASE.release)}: use Ceph's tools`,
    )
  const first = { ...initialMonMap(osdmap.fsid, [mon], osdmap.created), minMonRelease: required }
  const map = getOrThrow(withCiphersForKeys(first, keys, options, say))
  const common = releaseInfoOf(map.minMonRelease).monFeatures & ~POINT_RELEASE_FEATURES
  const features = common | (map.ciphers === undefined ? 0n : MON_FEATURE.cephxAes256k)
  return { ...withRaisedRelease(map, map.minMonRelease, features), epoch: 1 }
}

interface Seed {
  readonly monmap: MonMap
  readonly osdmap: OsdMap
  readonly fsMap: FsMap
  readonly keys: KeyMap
  readonly options: Options
  readonly nowMs: number
}

/** Returns the writes of the store, and the keyring of the data directory. Keys that every cluster has are created if they are missing. */
export const seedOf = ({
  monmap,
  osdmap,
  fsMap,
  keys,
  options,
  nowMs,
}: Seed): { readonly ops: readonly Op[]; readonly keyring: string } => {
  const [now, entropy, keyType] = [utimeOfMs(nowMs), randomBytes(32), monmap.ciphers?.preferred]
  const clusterKeys = withoutMonKey(keys)
  const capless = [...clusterKeys.values()].filter(({ auth }) => auth.caps.size === 0)
  const maxGlobalId = firstGlobalIdOfRebuild(Math.max(nowMs, msOfUtime(osdmap.modified)))
  const changes = [
    ...initialChanges(clusterKeys, authOptions(options, monmap.ciphers), now, entropy, keyType),
    ...capless.map((entry) => ({ _tag: 'Keys', change: addEntity(entry) }) as const),
    { _tag: 'GlobalId', maxGlobalId } as const,
  ]
  const auth = entryOf(keys, MON_ENTITY) ?? {
    key: generateKey(entropy, 'key of mon.', now, keyType),
    caps: capsMapOf({ mon: 'allow *' }),
  }
  const ops = [
    ...identityOps(monmap.fsid),
    putU64('monitor', 'joined', 1n),
    ...singleVersionOps('monmap', 1n, monMapBytes(monmap)),
    ...singleVersionOps('auth', 1n, finishWork(encodeAuthIncrementalsWork(changes.map(toAuthIncremental)))),
    putU64('auth', 'format_version', FORMAT_VERSION),
    ...singleVersionOps('mdsmap', BigInt(FSMAP_EPOCH), fsMapBytes({ ...fsMap, epoch: FSMAP_EPOCH })),
  ]
  return { ops, keyring: printKeyring(keyMapOf([{ name: MON_ENTITY, auth }])) }
}
