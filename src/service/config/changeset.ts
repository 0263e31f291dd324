/**
 * History of the configuration database: what each version changed, from what to what.
 *
 * Keys: config-history/N/ = utime, string description; config-history/N/-KEY = old value; /+KEY = new value.
 * Source: ceph src/mon/ConfigMonitor.cc ConfigMonitor::encode_pending_to_kvmon, load_changeset.
 */
import { textOf, wireBytes } from '../../base/text.ts'
import type { Work } from '../../base/work.ts'
import { Reader } from '../../codec/reader.ts'
import { decodeUtime, encodeUtime, type Utime, UTIME_ZERO } from '../../codec/type/utime.ts'
import { encoded } from '../../codec/writer.ts'
import { RANGE_PORTION, readLater, type StoreWork } from '../../store/long-range.ts'
import type { StoreView } from '../../store/view.ts'
import { keysFrom } from '../kv/keys.ts'
import type { KvChanges } from '../kv/state.ts'
import { CONFIG_PREFIX, HISTORY_PREFIX } from './load.ts'
import type { ConfigChanges, HistoryPlace } from './state.ts'

interface ChangedValue {
  readonly before: string | undefined
  readonly after: string | undefined
}

export interface Changeset {
  readonly version: bigint
  readonly stamp: Utime
  readonly description: string
  /** By key. */
  readonly diff: ReadonlyMap<string, ChangedValue>
}

/** An entry of the history. Its key is empty, or a sign and the key of an option. */
interface HistoryEntry extends HistoryPlace {
  readonly bytes: Buffer
}

interface HistoryPortion {
  readonly entries: readonly HistoryEntry[]
  /** The entries, and SEEK_ENTRIES for each version. */
  readonly size: number
  /** Where the next portion begins; beyond the last version when there is none. */
  readonly next: HistoryPlace
}

/** Finding a version takes as long as reading so many entries. */
const SEEK_ENTRIES = 8
const ENTRIES_PER_WORK = 4

/**
 * The history from `from` on, up to version `last`, until it has `sizeMax`. It is read oldest first, because the store reads ahead
 * only in this direction: newest first, each version would wait for the disk.
 */
export const historyPortion = (
  store: StoreView,
  from: HistoryPlace,
  last: bigint,
  sizeMax: number,
): HistoryPortion => {
  const entries: HistoryEntry[] = []
  let size = 0
  let { version } = from
  for (; version <= last && size < sizeMax; version++) {
    const prefix = `${HISTORY_PREFIX}${version}/`
    for (const [fullKey, bytes] of keysFrom(
      store,
      prefix,
      version === from.version ? prefix + from.key : prefix,
    )) {
      const key = fullKey.slice(prefix.length)
      if (size++ >= sizeMax) return { entries, size, next: { version, key } }
      entries.push({ version, key, bytes })
    }
    size += SEEK_ENTRIES
  }
  return { entries, size, next: { version, key: '' } }
}

/** What each of the versions `from` to `last` changed; nothing for one without a history. */
export function* loadChangesets(
  first: StoreView,
  from: bigint,
  last: bigint,
): StoreWork<readonly Changeset[]> {
  const byVersion = new Map<bigint, HistoryEntry[]>()
  for (let place: HistoryPlace = { version: from, key: '' }; place.version <= last;) {
    const start = place
    const portion = yield* readLater(
      first,
      (store) => historyPortion(store, start, last, RANGE_PORTION),
      ({ size }) => size / ENTRIES_PER_WORK,
    )
    for (const entry of portion.entries) {
      const entries = byVersion.get(entry.version) ?? []
      byVersion.set(entry.version, entries)
      entries.push(entry)
    }
    place = portion.next
  }
  const changesets: Changeset[] = []
  for (let version = from; version <= last; version++)
    changesets.push(yield* changesetOf(version, byVersion.get(version) ?? []))
  return changesets
}

function* changesetOf(version: bigint, entries: readonly HistoryEntry[]): Work<Changeset> {
  const diff = new Map<string, ChangedValue>()
  let head: Pick<Changeset, 'stamp' | 'description'> = { stamp: UTIME_ZERO, description: '' }
  for (const { key: signed, bytes } of entries) {
    const key = signed.slice(1)
    const known = diff.get(key) ?? { before: undefined, after: undefined }
    if (signed === '') head = decodeHead(bytes)
    else if (signed.startsWith('-')) diff.set(key, { ...known, before: textOf(bytes) })
    else if (signed.startsWith('+')) diff.set(key, { ...known, after: textOf(bytes) })
    yield 1 / 32
  }
  return { version, ...head, diff: new Map([...diff].sort(([a], [b]) => (a < b ? -1 : 1))) }
}

const decodeHead = (bytes: Buffer): Pick<Changeset, 'stamp' | 'description'> => {
  const r = new Reader(bytes)
  return { stamp: decodeUtime(r), description: r.string() }
}

/** Entries of the config-key store for version `version`: the new values and their history. */
export const changesetEntries = (
  version: bigint,
  stamp: Utime,
  description: string,
  current: ReadonlyMap<string, string>,
  changes: ConfigChanges,
): KvChanges => {
  const history = `${HISTORY_PREFIX}${version}/`
  const head = encoded((w) => {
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
