/**
 * Joins the osdmaps of a store, a vault and OSDs into one history. An OSD that was down needs every later epoch, to detect
 * that other OSDs accepted writes without it.
 *
 * Source: `Restore` in spec/MonRestore.tla.
 */
import * as E from 'fp-ts/lib/Either.js'
import { applyIncremental } from '../map/osd-map/apply.ts'
import { osdMapBytes, osdMapChecksum, osdMapCrc, osdMapOf } from '../map/osd-map/codec.ts'
import { fullCrcOf, incrementalOf } from '../map/osd-map/incremental-codec.ts'
import type { OsdMap } from '../map/osd-map/osd-map.ts'
import { HELD_OSD_PREFIX, markedOsds } from '../service/osdmap/restored.ts'
import { erase, type Op, put, putU64 } from '../store/transaction.ts'
import type { StoreView } from '../store/view.ts'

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

interface OsdmapEpoch {
  readonly map: OsdMap
  readonly full: Buffer | undefined
  readonly incremental: Buffer | undefined
}

const applyVerified = (map: OsdMap, bytes: Buffer): OsdMap | undefined => {
  const inc = incrementalOf(bytes)
  if (E.isLeft(inc) || inc.right.epoch !== map.epoch + 1) return undefined
  const next = applyIncremental(map, inc.right)
  return E.isRight(next) && osdMapChecksum(next.right) === fullCrcOf(bytes) ? next.right : undefined
}

/** Yields consecutive epochs, beginning at `start`, as long as each resulting map has the checksum that its incremental specifies. */
function* walkEpochs(sources: readonly OsdmapSource[], start: number): Generator<OsdmapEpoch> {
  let map: OsdMap | undefined
  for (let epoch = start; ; epoch++) {
    const find = (kind: 'full' | 'incremental'): Buffer | undefined =>
      sources.reduce<Buffer | undefined>((found, source) => found ?? source[kind](epoch), undefined)
    const incremental = find('incremental')
    map = map && incremental && applyVerified(map, incremental)
    const full = map === undefined ? find('full') : undefined
    map ??= full && E.getOrElseW(() => undefined)(osdMapOf(full))
    if (map?.epoch !== epoch) return
    yield { map, full, incremental }
  }
}

export interface History {
  readonly sources: readonly OsdmapSource[]
  readonly first: number
  /** The store already contains the epochs from `first` to `lastKeptEpoch`; undefined if none of the store's osdmaps is kept. */
  readonly lastKeptEpoch: number | undefined
  readonly newest: OsdMap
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
    for (const { map } of walkEpochs(sources, lastKeptEpoch ?? first))
      best = { sources, first, lastKeptEpoch, newest: map, isWhole: first <= neededFrom }
    if (best?.newest.epoch === last) break
  }
  if (best === undefined) throw new Error('there is no osdmap that can be read')
  return best
}

/** Yields the operations that write the missing osdmaps to the store, one epoch at a time, because the total may be gigabytes. */
export function* epochOps({ sources, first, lastKeptEpoch }: History): Generator<readonly Op[]> {
  for (const { map, full, incremental } of walkEpochs(sources, lastKeptEpoch ?? first)) {
    const key = String(map.epoch)
    if (map.epoch !== lastKeptEpoch)
      yield [
        put('osdmap', `full_${key}`, full ?? osdMapBytes(map)),
        incremental === undefined ? erase('osdmap', key) : put('osdmap', key, incremental),
      ]
  }
}

/** Returns the operations that set the store's range of osdmap epochs to that of the history, and erase the maps outside the range. */
export const epochRangeOps = (store: StoreView, { first, lastKeptEpoch, newest }: History): readonly Op[] => [
  ...[...store.keys('osdmap')].flatMap((key) => {
    const epoch = Number(key.replace('full_', ''))
    return epoch < first || epoch > newest.epoch ? [erase('osdmap', key)] : []
  }),
  ...(lastKeptEpoch === undefined ? [erase('osdmap', 'osdmap_manifest')] : []),
  putU64('osdmap', 'first_committed', BigInt(first)),
  putU64('osdmap', 'last_committed', BigInt(newest.epoch)),
  putU64('osdmap', 'full_latest', BigInt(newest.epoch)),
]
