/**
 * Metadata that OSDs sent when they booted, stored under `osd_metadata`.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::load_metadata.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { Json } from '../../../base/json.ts'
import { byBytes, sortedEntries } from '../../../base/ordered.ts'
import { afterwards, finished, mapped, type Work } from '../../../base/work.ts'
import { decodeFrom, Reader } from '../../../codec/reader.ts'
import { releaseOfName } from '../../../codec/type/release.ts'
import { decodeStringMap, type StringMap } from '../../../codec/type/string-map.ts'
import { osdIds } from '../../../map/osd-map/osd-map.ts'
import type { Context } from '../../contract.ts'
import { countMetadata } from '../../count-metadata.ts'

const PREFIX = 'osd_metadata'

const fieldsOf = (bytes: Buffer): StringMap | undefined => {
  const fields = decodeFrom(decodeStringMap, bytes)
  return E.isRight(fields) ? fields.right : undefined
}

/** Metadata of one OSD; undefined when it has never booted or the stored value cannot be decoded. */
export const metadataOfOsd = (context: Context, osd: number): StringMap | undefined => {
  const bytes = context.store.get(PREFIX, osd.toString())
  return bytes && fieldsOf(bytes)
}

/** What is stored from `key` on, in order of the keys. The named fields are decoded when asked for. */
export function* storedMetadata(
  { store }: Context,
  key: string,
  names: readonly string[],
): Generator<readonly [key: string, fields: () => StringMap | undefined]> {
  for (const [osd, bytes] of store.range(PREFIX, key)) yield [osd, () => someFieldsOf(bytes, names)]
}

// Skipping a field is much faster than decoding it.
const someFieldsOf = (bytes: Buffer, names: readonly string[]): StringMap | undefined => {
  const fields = new Map<string, string>()
  const r = new Reader(bytes)
  for (let left = r.count(); left > 0; left--) {
    const name = r.oneOf(names)
    if (name === undefined) r.skip(r.u32())
    else fields.set(name, r.string())
  }
  return r.failed ? undefined : fields
}

/** Units of work to read some fields of an OSD, and all. */
const SKIMMING_WORK = 1 / 4
const DECODING_WORK = 4

/** What `read` makes of each existing OSD, lowest id first. The store is read at once: a range is faster than many keys. */
const eachStored = <A>(
  context: Context,
  units: number,
  read: (osd: number, bytes: Buffer | undefined) => A,
): Work<A[]> => {
  const stored = new Map(context.store.range(PREFIX))
  return mapped(osdIds(context.committed.osdmap.map), units, (osd) => read(osd, stored.get(osd.toString())))
}

/** OSD → these fields of its metadata, for all that have any. */
export const metadataOfOsds = (
  context: Context,
  ...names: readonly string[]
): Work<ReadonlyMap<number, StringMap>> => {
  const found = new Map<number, StringMap>()
  const reading = eachStored(context, SKIMMING_WORK, (osd, bytes) => {
    const fields = bytes && someFieldsOf(bytes, names)
    if (fields !== undefined) found.set(osd, fields)
  })
  return afterwards(reading, () => found)
}

/** Value → how many OSDs have it as this property. */
export const countOsdMetadata = (context: Context, property: string): Work<ReadonlyMap<string, number>> =>
  afterwards(metadataOfOsds(context, property), (osds) => new Map(countMetadata(osds.values(), property)))

/** OSD → its release, for OSDs whose metadata names one. */
export const releaseOfOsds = (context: Context): ReadonlyMap<number, number> =>
  new Map(
    [...finished(metadataOfOsds(context, 'ceph_release'))].flatMap(([osd, fields]) => {
      const release = releaseOfMetadata(fields)
      return release === undefined ? [] : [[osd, release] as const]
    }),
  )

/** The release in a daemon's metadata; undefined when it is missing or unknown. */
export const releaseOfMetadata = (fields: StringMap): number | undefined =>
  releaseOfName(fields.get('ceph_release') ?? '')

/** All existing OSDs with their metadata. */
export const osdMetadataList = (context: Context): Work<readonly Json[]> =>
  eachStored(context, DECODING_WORK, (osd, bytes) => osdMetadataJson(osd, bytes && fieldsOf(bytes)))

export const osdMetadataJson = (id: number, fields: StringMap | undefined): Json =>
  new Map<string, Json>([['id', id], ...sortedEntries(fields ?? new Map(), byBytes)])
