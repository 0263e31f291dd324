/**
 * Reads and writes the health reports and metadata of MDS daemons in the store.
 *
 * Keys: mds_health/GID = MDSHealth; mds_metadata/last_metadata = map u64 gid → map string → string.
 * Differs (safe): A new leader uses the MDS health reports that are in the store. A new Ceph leader uses the reports from the last
 * time that it was the leader, if any.
 * Source: ceph src/mon/MDSMonitor.cc encode_pending, load_health, update_metadata, remove_from_metadata.
 */
import * as E from 'fp-ts/lib/Either.js'
import { byBigint, sameEntries, sortedEntries } from '#base/ordered.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodeMdsHealth, encodeMdsHealth, type MdsHealth } from '#ceph/codec/type/mds-health.ts'
import { decodeStringMap, encodeStringMap } from '#ceph/codec/type/string-map.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import type { FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { erase, type Op, put } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { MdsReports } from './state.ts'

const HEALTH_PREFIX = 'mds_health'
const METADATA_PREFIX = 'mds_metadata'
const LAST_METADATA = 'last_metadata'

export const readStoredReports = (store: StoreView): MdsReports => {
  const bytes = store.get(METADATA_PREFIX, LAST_METADATA)
  const metadata = bytes === undefined ? undefined : decodeFrom((r) => r.map(r.u64, decodeStringMap), bytes)
  return {
    metadata: metadata !== undefined && E.isRight(metadata) ? metadata.right : new Map(),
    health: new Map(
      [...store.range(HEALTH_PREFIX)].flatMap(([gid, value]) => {
        const health = decodeFrom(decodeMdsHealth, value)
        return E.isRight(health) && /^\d+$/.test(gid) ? [[BigInt(gid), health.right] as const] : []
      }),
    ),
  }
}

/** Whether any MDS daemon has ever reported metadata. */
export const hasMdsMetadata = (store: StoreView): boolean => store.has(METADATA_PREFIX, LAST_METADATA)

export const mdsHealthBytes = (health: MdsHealth): Buffer => toBytes((w) => encodeMdsHealth(w, health))

/** Keeps only the reports of daemons that are in the map. */
export const pruneReports = ({ health, metadata }: MdsReports, { mdsRoles }: FsMap): MdsReports => ({
  health: new Map([...health].filter(([gid]) => mdsRoles.has(gid))),
  metadata: new Map([...metadata].filter(([gid]) => mdsRoles.has(gid))),
})

/** Returns the store operations that turn the `stored` reports into `next`. */
export const putReports = (stored: MdsReports, next: MdsReports): readonly Op[] => {
  const { health, metadata } = next
  return [
    ...sortedEntries(health, byBigint)
      .filter(([gid, report]) => stored.health.get(gid) !== report)
      .map(([gid, report]) => put(HEALTH_PREFIX, gid.toString(), mdsHealthBytes(report))),
    ...[...stored.health.keys()]
      .filter((gid) => !health.has(gid))
      .map((gid) => erase(HEALTH_PREFIX, gid.toString())),
    ...(sameEntries(metadata, stored.metadata)
      ? []
      : [
          put(
            METADATA_PREFIX,
            LAST_METADATA,
            toBytes((w) => w.map(metadata, byBigint, (out, gid) => out.u64(gid), encodeStringMap)),
          ),
        ]),
  ]
}
