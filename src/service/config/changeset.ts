/**
 * The history of the configuration database: the old and new values of each version.
 *
 * Keys: config-history/N/ = utime, string description; config-history/N/-KEY = old value; /+KEY = new value.
 * Source: ceph src/mon/ConfigMonitor.cc ConfigMonitor::encode_pending_to_kvmon, load_changeset.
 */
import { textOf, wireBytes } from '#base/text.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { decodeUtime, encodeUtime, type Utime, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { forEachInRange, type StoreWork } from '#ceph/store/long-range.ts'
import { keysFrom } from '../kv/keys.ts'
import type { KvChanges } from '../kv/state.ts'
import { CONFIG_PREFIX, HISTORY_PREFIX } from './load.ts'
import type { ConfigChanges } from './state.ts'

interface ChangedValue {
  readonly before: string | undefined
  readonly after: string | undefined
}

export interface Changeset {
  readonly version: bigint
  readonly stamp: Utime
  readonly description: string
  /** The old and new value of each changed key. */
  readonly diff: ReadonlyMap<string, ChangedValue>
}

/** Loads the changesets of the versions `from` to `last`, oldest first, because the store reads ahead only in this direction. */
export function* loadChangesets(from: bigint, last: bigint): StoreWork<readonly Changeset[]> {
  const changesets: Changeset[] = []
  for (let version = from; version <= last; version++) changesets.push(yield* loadChangeset(version))
  return changesets
}

/** Loads the changeset of a version; it is empty if the version has no history. */
export function* loadChangeset(version: bigint): StoreWork<Changeset> {
  const prefix = `${HISTORY_PREFIX}${version}/`
  const diff = new Map<string, ChangedValue>()
  let head: Pick<Changeset, 'stamp' | 'description'> = { stamp: UTIME_ZERO, description: '' }
  const visit = (fullKey: string, bytes: Buffer): void => {
    const keyWithSign = fullKey.slice(prefix.length)
    const key = keyWithSign.slice(1)
    const change = diff.get(key) ?? { before: undefined, after: undefined }
    if (keyWithSign === '') head = decodeHead(bytes)
    else if (keyWithSign.startsWith('-')) diff.set(key, { ...change, before: textOf(bytes) })
    else if (keyWithSign.startsWith('+')) diff.set(key, { ...change, after: textOf(bytes) })
  }
  yield* forEachInRange((store, from) => keysFrom(store, prefix, from), visit)
  yield 1
  return { version, ...head, diff: new Map([...diff].sort(([a], [b]) => (a < b ? -1 : 1))) }
}

const decodeHead = (bytes: Buffer): Pick<Changeset, 'stamp' | 'description'> => {
  const r = new Reader(bytes)
  return { stamp: decodeUtime(r), description: r.string() }
}

/** Returns the config-key entries to write for `version`: the new values and their history. */
export const changesetEntries = (
  version: bigint,
  stamp: Utime,
  description: string,
  current: ReadonlyMap<string, string>,
  changes: ConfigChanges,
): KvChanges => {
  const history = `${HISTORY_PREFIX}${version}/`
  const head = toBytes((w) => {
    encodeUtime(w, stamp)
    w.string(description)
  })
  const entries = new Map<string, Buffer | undefined>([[history, head]])
  for (const [key, value] of changes) {
    const before = current.get(key)
    if (before !== undefined) entries.set(`${history}-${key}`, wireBytes(before))
    entries.set(`${CONFIG_PREFIX}${key}`, value === undefined ? undefined : wireBytes(value))
    if (value !== undefined) entries.set(`${history}+${key}`, wireBytes(value))
  }
  return entries
}
