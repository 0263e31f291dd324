/** Reads the maps and auth keys from a monitor's store. */
import * as E from 'fp-ts/lib/Either.js'
import type { KeyServerData } from '#ceph/auth/key-server-data.ts'
import { decodeFrom, type Reader } from '#ceph/codec/reader.ts'
import type { FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { decodeMgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { decodeNvmeofGwMap } from '#ceph/map/nvmeof-gw-map/codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { isSyncIncomplete } from '#monitor/commit/sync/drop.ts'
import { incompleteMap } from '#monitor/quorum/monmap/unknown-format.ts'
import { loadMonmap } from '#monitor/start.ts'
import { updateFromPaxos as readAuth } from '#service/auth/service.ts'
import { INITIAL_AUTH_STATE } from '#service/auth/state.ts'
import { readFsMap } from '#service/mdsmap/read-fs-map.ts'
import { updateFromPaxos as readOsdmap } from '#service/osdmap/refresh.ts'
import { INITIAL_OSDMAP_STATE } from '#service/osdmap/state.ts'
import { rethrowWithPrefix, getOrThrow } from './errors.ts'

export interface StoreContents {
  readonly monmap: MonMap
  readonly osdmap: OsdMap
  readonly fsMap: FsMap | undefined
  readonly keys: KeyServerData
  readonly maxGlobalId: bigint
}

export const readStoreContents = (store: StoreView): StoreContents => {
  const monmap = getOrThrow(loadMonmap(store))
  const { keys, maxGlobalId } = readAuth({ store }, INITIAL_AUTH_STATE)
  const encodedFsMap = store.get('mdsmap', store.u64('mdsmap', 'last_committed').toString())
  return {
    monmap,
    osdmap: readOsdmap({ store }, INITIAL_OSDMAP_STATE).map,
    fsMap: encodedFsMap === undefined ? undefined : E.getOrElseW(() => undefined)(readFsMap(encodedFsMap)),
    keys,
    maxGlobalId,
  }
}

/**
 * Returns the contents of a store; throws if the store is damaged or incomplete. Scans the whole store first, so that RocksDB verifies the
 * checksum of every block.
 */
export const readVerifiedContents = (store: StoreView, name: string): StoreContents => {
  try {
    const entries = store.after(undefined)
    while (entries.next().done !== true);
    if (!isSyncIncomplete(store) && store.u64(PAXOS_PREFIX, 'last_committed') > 0n)
      return readStoreContents(store)
  } catch (error) {
    return rethrowWithPrefix(`${name} is damaged`)(error)
  }
  throw new Error(`${name} has no complete store: use another monitor or backup`)
}

/** Throws if the maps that `restore` and `recover` rewrite have fields of a newer release. */
export const checkRewritable = (store: StoreView, { monmap, osdmap, fsMap }: StoreContents): void => {
  const latest = (service: string, decode: (r: Reader) => object): object | undefined => {
    const bytes = store.get(service, store.u64(service, 'last_committed').toString())
    return bytes && E.getOrElseW(() => undefined)(decodeFrom(decode, bytes))
  }
  const name = incompleteMap(monmap, {
    osdmap,
    fsmap: fsMap,
    mgrmap: latest('mgr', decodeMgrMap),
    'gateway map': latest('nvmeofgw', decodeNvmeofGwMap),
  })
  if (name !== undefined)
    throw new Error(
      `the ${name} of this cluster of release ${monmap.minMonRelease} has fields that Monclave does not know, and would lose: use Ceph's tools of that release`,
    )
}

export const contentsText = ({ monmap, osdmap, fsMap, keys }: StoreContents): string =>
  `cluster ${monmap.fsid}: ${keys.secrets.size} keys, ${osdmap.pools.size} pools, ${fsMap?.filesystems.size ?? 0} file systems`
