/**
 * Metadata that OSDs sent when they booted, stored under `osd_metadata`.
 *
 * Differs (timing): Commands such as `versions` and `osd metadata` read the metadata of hundreds of OSDs in several steps. An OSD
 *          that boots or is removed meanwhile is shown with its metadata from before or after that. Ceph reads all at once.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::load_metadata.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { Json } from '#base/json.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { mapWorkResult, mapItems } from '#base/work.ts'
import { decodeFrom, Reader } from '#ceph/codec/reader.ts'
import { releaseOfName } from '#ceph/codec/type/release.ts'
import { decodeStringMap, type StringMap } from '#ceph/codec/type/string-map.ts'
import { osdIds, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { forEachInRange, type StoreWork } from '#ceph/store/long-range.ts'
import { countMetadata } from '#service/command/count-metadata.ts'
import type { Context } from '#service/contract.ts'

export const METADATA_PREFIX = 'osd_metadata'
const NO_FIELDS: StringMap = new Map()

const decodeMetadata = (bytes: Buffer): StringMap | undefined => {
  const fields = decodeFrom(decodeStringMap, bytes)
  return E.isRight(fields) ? fields.right : undefined
}

/** Metadata of one OSD; undefined when it has never booted or the stored value cannot be decoded. */
export const metadataOfOsd = (context: Context, osd: number): StringMap | undefined => {
  const bytes = context.store.get(METADATA_PREFIX, osd.toString())
  return bytes && decodeMetadata(bytes)
}

/** The stored metadata from `key` on, in key order. The fields in `names` are decoded on demand. */
export function* storedMetadata(
  { store }: Context,
  key: string,
  names: readonly string[],
): Generator<readonly [key: string, fields: () => StringMap | undefined]> {
  for (const [osd, bytes] of store.range(METADATA_PREFIX, key))
    yield [osd, () => decodeSelectedFields(bytes, names)]
}

// Decodes only the fields in `names`, because skipping a field is much faster than decoding it.
const decodeSelectedFields = (bytes: Buffer, names: readonly string[]): StringMap | undefined => {
  const fields = new Map<string, string>()
  const r = new Reader(bytes)
  for (let left = r.count(); left > 0; left--) {
    const name = r.oneOf(names)
    if (name === undefined) r.skip(r.u32())
    else fields.set(name, r.string())
  }
  return r.failed ? undefined : fields
}

/** Applies `read` to the metadata of each existing OSD, lowest id first. One range scan is faster than a lookup for each OSD. */
function* readAllMetadata<A>(
  { services }: Context,
  read: (bytes: Buffer) => A,
): StoreWork<readonly (readonly [osd: number, read: A | undefined])[]> {
  const resultsByKey = new Map<string, A>()
  yield* forEachInRange(
    (store, from) => store.range(METADATA_PREFIX, from),
    (key, bytes) => resultsByKey.set(key, read(bytes)),
  )
  return yield* mapItems(
    osdIds(services.osdmap.map),
    (osd) => [osd, resultsByKey.get(osd.toString())] as const,
  )
}

/** OSD → the fields `names` of its metadata, for all OSDs that have metadata. */
export const metadataOfOsds = (
  context: Context,
  ...names: readonly string[]
): StoreWork<ReadonlyMap<number, StringMap>> =>
  mapWorkResult(
    readAllMetadata(context, (bytes) => decodeSelectedFields(bytes, names)),
    (osds) => new Map(osds.filter((osd): osd is readonly [number, StringMap] => osd[1] !== undefined)),
  )

/** Value of `property` → number of up OSDs with that value. In a rebuilt store, up OSDs have no metadata. */
export const countOsdMetadata = (
  context: Context,
  property: string,
): StoreWork<ReadonlyMap<string, number>> =>
  mapWorkResult(
    readAllMetadata(context, (bytes) => decodeSelectedFields(bytes, [property])),
    (osds) => {
      const up = osds.filter(([osd]) => osdIsUp(context.services.osdmap.map, osd))
      return new Map(
        countMetadata(
          up.map(([, fields]) => fields ?? NO_FIELDS),
          property,
        ),
      )
    },
  )

/** The release in a daemon's metadata; undefined when it is missing or unknown. */
export const releaseOfMetadata = (fields: StringMap): number | undefined =>
  releaseOfName(fields.get('ceph_release') ?? '')

/** All existing OSDs with their metadata. */
export function* osdMetadataList(context: Context): StoreWork<readonly Json[]> {
  const osds = yield* readAllMetadata(context, (bytes) => bytes)
  return yield* mapItems(osds, ([osd, bytes]) => osdMetadataJson(osd, bytes && decodeMetadata(bytes)))
}

export const osdMetadataJson = (id: number, fields: StringMap | undefined): Json =>
  new Map<string, Json>([['id', id], ...sortedEntries(fields ?? new Map(), byBytes)])
