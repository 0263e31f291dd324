/**
 * Joins the osdmaps of a store, a vault and OSDs into one history. An OSD that was down needs every later epoch, to detect
 * that other OSDs accepted writes without it.
 *
 * Source: `Restore` in spec/MonRestore.tla.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { optionNamed } from '#ceph/config/option.ts'
import { defaultValue } from '#ceph/config/option-value.ts'
import { applyIncremental } from '#ceph/map/osd-map/apply.ts'
import { osdMapBytes, osdMapChecksum, osdMapCrc, packedOsdMapOf } from '#ceph/map/osd-map/codec.ts'
import { fullCrcOf, incrementalOf } from '#ceph/map/osd-map/incremental-codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { erase, type Op, put, putU64 } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { manifestOp } from '#service/osdmap/manifest.ts'
import { HELD_OSD_PREFIX, markedOsds } from '#service/osdmap/restored.ts'
import type { PrintLine } from './errors.ts'

const UNPRUNED_EPOCHS = Number(defaultValue(optionNamed('mon_min_osdmap_epochs')))
const PRUNE_INTERVAL = Number(defaultValue(optionNamed('mon_osdmap_full_prune_interval')))
export const EPOCHS_PER_PROGRESS_LINE = 1000

/** The osdmaps of one source: a store, a vault or an OSD. */
export interface OsdmapSource {
  readonly name: string
  /** The epochs at which a history can begin because their full maps are available, in ascending order. */
  readonly starts: readonly number[]
  /** The oldest epoch that an OSD may need: the monitors had already trimmed all earlier epochs. 0 if unknown. */
  readonly neededFrom: number
  readonly last: number
  readonly full: (epoch: number) => Buffer | undefined
  readonly incremental: (epoch: number) => Buffer | undefined
  /** The history of this source alone, if it is known. Its epochs are not checked again. */
  readonly checked?: History
}

/** Returns an OsdmapSource that reads from a monitor's store. */
export const osdmapSourceOf = (store: StoreView, name: string): OsdmapSource => {
  const keys = [...store.keys('osdmap')]
  const epochsOf = (pattern: RegExp): readonly number[] =>
    keys
      .flatMap((key) => pattern.exec(key)?.[1] ?? [])
      .map(Number)
      .sort((a, b) => a - b)
  const fullEpochs = epochsOf(/^full_(\d+)$/)
  return {
    name,
    starts: [...new Set([...fullEpochs.slice(0, 1), ...fullEpochs.slice(-1)])],
    // OSDs that an earlier restore has held back need epochs before first_committed, so the oldest needed epoch is then unknown.
    neededFrom:
      markedOsds(store, HELD_OSD_PREFIX, 1).length > 0 ? 0 : Number(store.u64('osdmap', 'first_committed')),
    last: epochsOf(/^(?:full_)?(\d+)$/).at(-1) ?? 0,
    full: (epoch) => store.get('osdmap', `full_${epoch}`),
    incremental: (epoch) => store.get('osdmap', String(epoch)),
  }
}

const checksumAt = (maps: OsdmapSource, epoch: number): number | undefined => {
  const incremental = maps.incremental(epoch)
  if (incremental !== undefined) return fullCrcOf(incremental)
  const full = maps.full(epoch)
  return full && osdMapCrc(full)
}

/** Compares two sources at their newest common epoch. Returns that epoch if their osdmaps differ, otherwise undefined. */
export const conflictingEpoch = (a: OsdmapSource, b: OsdmapSource): number | undefined => {
  const epoch = Math.min(a.last, b.last)
  const [crcA, crcB] = [checksumAt(a, epoch), checksumAt(b, epoch)]
  return crcA === undefined || crcB === undefined || crcA === crcB ? undefined : epoch
}

const findIn = (
  sources: readonly OsdmapSource[],
  kind: 'full' | 'incremental',
  epoch: number,
): Buffer | undefined =>
  sources.reduce<Buffer | undefined>((found, source) => found ?? source[kind](epoch), undefined)

const applyBytes = (map: OsdMap, bytes: Buffer): OsdMap | undefined => {
  const inc = incrementalOf(bytes)
  if (E.isLeft(inc) || inc.right.epoch !== map.epoch + 1) return undefined
  return E.getOrElseW(() => undefined)(applyIncremental(map, inc.right))
}

const fullMapIn = (sources: readonly OsdmapSource[], epoch: number): OsdMap | undefined => {
  const bytes = findIn(sources, 'full', epoch)
  const map = bytes && E.getOrElseW(() => undefined)(packedOsdMapOf(bytes))
  return map?.epoch === epoch ? map : undefined
}

type Walked = Pick<History, 'newest' | 'fromFull'>

/** Follows the epochs after `start`, as long as an incremental gives a map with the checksum that it specifies, or a full map exists. */
const walkEpochs = (sources: readonly OsdmapSource[], start: Walked, say: PrintLine): Walked => {
  const fromFull = new Set(start.fromFull)
  for (let map = start.newest, epoch = map.epoch + 1; ; epoch++) {
    const incremental = findIn(sources, 'incremental', epoch)
    const applied = incremental && applyBytes(map, incremental)
    const isRight = incremental && applied && osdMapChecksum(applied) === fullCrcOf(incremental)
    const next = isRight === true ? applied : fullMapIn(sources, epoch)
    if (next === undefined) return { newest: map, fromFull }
    if (isRight !== true) fromFull.add(epoch)
    if ((epoch - start.newest.epoch) % EPOCHS_PER_PROGRESS_LINE === 0)
      say(`osdmaps checked up to epoch ${epoch}`)
    map = next
  }
}

export interface History {
  readonly sources: readonly OsdmapSource[]
  readonly first: number
  /** The store already contains the epochs from `first` to `lastKeptEpoch`; undefined if none of the store's osdmaps is kept. */
  readonly lastKeptEpoch: number | undefined
  readonly newest: OsdMap
  /** The epochs that come from a full map. Each of the others is the result of its incremental. */
  readonly fromFull: ReadonlySet<number>
  /** Whether the history contains every epoch that an OSD may need. */
  readonly isWhole: boolean
}

/**
 * Returns the gapless history that reaches the highest epoch. `stored` is the range of epochs that the store already contains; the range is
 * kept unless a gap would follow it.
 */
export const buildOsdmapHistory = (
  sources: readonly OsdmapSource[],
  stored?: { readonly first: number; readonly last: number },
  say: PrintLine = () => undefined,
): History => {
  const neededFrom = Math.max(1, ...sources.map((source) => source.neededFrom))
  const last = Math.max(...sources.map((source) => source.last))
  const candidates = [
    ...(stored === undefined ? [] : [{ first: stored.first, lastKeptEpoch: stored.last }]),
    ...[...new Set(sources.flatMap(({ starts }) => starts))].map((first) => ({
      first,
      lastKeptEpoch: undefined,
    })),
  ].sort((a, b) => Math.max(a.first, neededFrom) - Math.max(b.first, neededFrom))
  let best: History | undefined
  for (const { first, lastKeptEpoch } of candidates) {
    // The best history so far already covers this start epoch, so this candidate would reach no further.
    if (best !== undefined && first <= best.newest.epoch) continue
    const checked = sources[0]?.checked
    const epoch = lastKeptEpoch ?? first
    const known = checked?.first === epoch ? checked : undefined
    const newest = known?.newest ?? fullMapIn(sources, epoch)
    if (newest === undefined) continue
    const walked = walkEpochs(sources, { newest, fromFull: known?.fromFull ?? new Set([epoch]) }, say)
    best = { sources, first, lastKeptEpoch, ...walked, isWhole: first <= neededFrom }
    if (best.newest.epoch === last) break
  }
  if (best === undefined) throw new Error('there is no osdmap that can be read')
  return best
}

/**
 * A history that is written anew is pruned as a monitor prunes: only these epochs, and those after the last one, get a full map. That
 * saves nine tenths of the bytes, while the cluster is down.
 */
const pinnedEpochsOf = ({ first, lastKeptEpoch, newest, fromFull }: History): readonly number[] => {
  const intervals = Math.floor((newest.epoch - UNPRUNED_EPOCHS - first) / PRUNE_INTERVAL)
  // A pruned map must follow from the incrementals.
  if (lastKeptEpoch !== undefined || intervals < 1 || [...fromFull].some((epoch) => epoch > first)) return []
  return Array.from({ length: intervals + 1 }, (_, index) => first + index * PRUNE_INTERVAL)
}

/** Yields the operations that write the missing osdmaps to the store, one epoch at a time, because the total may be gigabytes. */
export function* epochOps(history: History): Generator<readonly Op[]> {
  const { sources, first, lastKeptEpoch, newest, fromFull } = history
  const lastPinned = pinnedEpochsOf(history).at(-1) ?? 0
  let map: OsdMap | undefined
  for (let epoch = lastKeptEpoch ?? first; epoch <= newest.epoch; epoch++) {
    const incremental = findIn(sources, 'incremental', epoch)
    const full = fromFull.has(epoch) ? findIn(sources, 'full', epoch) : undefined
    map = expectDefined(
      full ? fullMapIn(sources, epoch) : map && incremental && applyBytes(map, incremental),
      `osdmap ${epoch}, which has been checked`,
    )
    if (epoch === lastKeptEpoch) continue
    const isPruned = epoch < lastPinned && (epoch - first) % PRUNE_INTERVAL !== 0
    yield [
      isPruned ? erase('osdmap', `full_${epoch}`) : put('osdmap', `full_${epoch}`, full ?? osdMapBytes(map)),
      incremental === undefined ? erase('osdmap', `${epoch}`) : put('osdmap', `${epoch}`, incremental),
    ]
  }
}

/** Returns the operations that set the store's range of osdmap epochs to that of the history, and erase the maps outside the range. */
export const epochRangeOps = (store: StoreView, history: History): readonly Op[] => {
  const { first, lastKeptEpoch, newest } = history
  return [
    ...[...store.keys('osdmap')].flatMap((key) => {
      const epoch = Number(key.replace('full_', ''))
      return epoch < first || epoch > newest.epoch ? [erase('osdmap', key)] : []
    }),
    ...(lastKeptEpoch === undefined ? [manifestOp(pinnedEpochsOf(history).map(BigInt))] : []),
    putU64('osdmap', 'first_committed', BigInt(first)),
    putU64('osdmap', 'last_committed', BigInt(newest.epoch)),
    putU64('osdmap', 'full_latest', BigInt(newest.epoch)),
  ]
}
