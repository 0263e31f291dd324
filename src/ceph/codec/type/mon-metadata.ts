/**
 * The metadata that each monitor sent at the last election: `monitor_store/last_metadata`.
 *
 * Grammar: map i32 rank → map string → string
 * Source: ceph src/mon/Monitor.cc win_election, load_metadata.
 */
import { byNumber } from '#base/ordered.ts'
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'
import { decodeStringMap, encodeStringMap, type StringMap } from './string-map.ts'

export type MonMetadata = ReadonlyMap<number, StringMap>

export const decodeMonMetadata = (r: Reader): MonMetadata => r.map((k) => k.i32(), decodeStringMap)

export const encodeMonMetadata = (w: Writer, metadata: MonMetadata): void =>
  w.map(metadata, byNumber, (out, rank) => out.i32(rank), encodeStringMap)

/** A metadata field that only Monclave's monitors send: the newest Ceph release that the monitor supports. */
export const NEWEST_RELEASE_FIELD = 'monclave_newest_release'

/** The metadata field with Monclave's own version. Versions up to 0.8.0 do not send it. */
export const MONCLAVE_VERSION_FIELD = 'monclave_version'
