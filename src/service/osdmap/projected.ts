/** Computes the map that results from a pending incremental. */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { Memo } from '#base/memo.ts'
import { applyIncremental, memoizeDecoder } from '#ceph/map/osd-map/apply.ts'
import { packedOsdMapOf } from '#ceph/map/osd-map/codec.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import { incrementalBytes } from '#ceph/map/osd-map/incremental-codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { withPackedOverrides } from '#ceph/map/osd-map/pg-overrides.ts'

/** The fields that make up nearly all of a large map. Encodings and placements are cached by the identity of these objects. */
type LargeParts = Pick<
  OsdMap,
  'osds' | 'hasPrimaryAffinity' | 'pgTemp' | 'primaryTemp' | 'pgUpmap' | 'pgUpmapItems' | 'crush'
>

interface ProposedIncremental {
  /** The incremental's bytes. */
  readonly bytes: Buffer
  /** The incremental's bytes without the per-OSD and per-PG changes listed in NO_LARGE_CHANGES. */
  readonly rest: Buffer
  readonly parts: LargeParts
}

const lastProposed = new Memo<OsdMap, ProposedIncremental>()

const EMPTY_MAP: ReadonlyMap<never, never> = new Map<never, never>()

const NO_LARGE_CHANGES: Partial<Incremental> = {
  newWeight: EMPTY_MAP,
  newState: EMPTY_MAP,
  newUpClient: EMPTY_MAP,
  newUpCluster: EMPTY_MAP,
  newHbBackUp: EMPTY_MAP,
  newHbFrontUp: EMPTY_MAP,
  newUpThru: EMPTY_MAP,
  newLastCleanInterval: EMPTY_MAP,
  newXinfo: EMPTY_MAP,
  newUuid: EMPTY_MAP,
  newPgTemp: EMPTY_MAP,
  newPgUpmapItems: EMPTY_MAP,
  oldPgUpmapItems: new Set(),
}

/** Remembers a leader's proposal for the epoch after `map`, for `findCachedProposal`. */
export const cacheProposal = (map: OsdMap, inc: Incremental, bytes: Buffer, next: OsdMap): void => {
  const { osds, hasPrimaryAffinity, crush, pgTemp, primaryTemp, pgUpmap, pgUpmapItems } = next
  const parts = { osds, hasPrimaryAffinity, crush, pgTemp, primaryTemp, pgUpmap, pgUpmapItems }
  lastProposed.set(map, { bytes, rest: incrementalBytes({ ...inc, ...NO_LARGE_CHANGES }, 0), parts })
}

/** Returns the leader's cached proposal if its incremental equals `bytes`, so that the map's large parts need not be rebuilt. */
export const findCachedProposal = (map: OsdMap, bytes: Buffer): ProposedIncremental | undefined => {
  const proposed = lastProposed.get(map)
  return proposed?.bytes.equals(bytes) === true ? proposed : undefined
}

const decodeFullMap = memoizeDecoder(packedOsdMapOf)

/** Applies `inc` to `map`. A failure is a bug and throws, because only monitors create these incrementals. */
export const projectedMap = (map: OsdMap, inc: Incremental): OsdMap => {
  const next = applyIncremental(map, inc, decodeFullMap)
  invariant(E.isRight(next), `pending incremental ${inc.epoch} does not apply to osdmap ${map.epoch}`)
  return withPackedOverrides(next.right)
}
