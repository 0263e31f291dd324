/**
 * Applies the part of an incremental that concerns single OSDs, in Ceph's order: max_osd, weights, affinities, states,
 * addresses, history.
 * Source: ceph src/osd/OSDMap.cc OSDMap::apply_incremental, set_max_osd, set_weight, set_primary_affinity.
 */
import * as E from 'fp-ts/lib/Either.js'
import { Memo } from '#base/memo.ts'
import { changedCopy } from '#base/overlay.ts'
import type { DecodeError } from '#ceph/codec/error.ts'
import { NO_ADDRS } from '#ceph/codec/type/packed-addrs.ts'
import { OSD_STATE, OSD_WEIGHT_OUT } from './constant.ts'
import { carryDeviceStates } from './crush-cache.ts'
import type { Incremental } from './incremental.ts'
import { recordChangedCopy } from './osd-column.ts'
import { NO_OSD, type Osd, OSD_SUMMARIES, type OsdMap } from './osd-map.ts'

type OsdPart = Pick<OsdMap, 'osds' | 'hasPrimaryAffinity'>

/** A mutable copy of an OSD, in the map that is being built. */
type MutableOsd = { -readonly [Field in keyof Osd]: Osd[Field] }

// Copies an OSD. Copying field by field is several times faster than an object spread, and an epoch may change every OSD.
const copyOsd = (osd: Osd): MutableOsd => ({
  state: osd.state,
  weight: osd.weight,
  primaryAffinity: osd.primaryAffinity,
  uuid: osd.uuid,
  info: osd.info,
  xinfo: osd.xinfo,
  clientAddrs: osd.clientAddrs,
  clusterAddrs: osd.clusterAddrs,
  hbBackAddrs: osd.hbBackAddrs,
  hbFrontAddrs: osd.hbFrontAddrs,
})

// The OSDs that an incremental changes: each is copied at its first change.
class OsdEdits {
  private readonly before: readonly Osd[]
  private readonly maxOsd: number
  readonly changed = new Map<number, MutableOsd>()
  /** The first changed id that is not below max_osd. */
  firstInvalidId: number | undefined

  constructor(osds: readonly Osd[], maxOsd: number) {
    this.before = osds
    this.maxOsd = maxOsd
  }

  each<V>(changes: ReadonlyMap<number, V>, change: (osd: MutableOsd, value: V, id: number) => unknown): void {
    const copyOf = (id: number): MutableOsd => copyOsd(this.before[id] ?? NO_OSD)
    changes.forEach((value, id) => {
      if (id < 0 || id >= this.maxOsd) this.firstInvalidId ??= id
      else change(this.changed.getOrInsertComputed(id, copyOf), value, id)
    })
  }
}

/** The fields of an incremental that change OSDs. */
const OSD_FIELDS = [
  'epoch',
  'modified',
  'newMaxOsd',
  'newWeight',
  'newPrimaryAffinity',
  'newState',
  'newUpClient',
  'newUpCluster',
  'newHbBackUp',
  'newHbFrontUp',
  'newUpThru',
  'newLastCleanInterval',
  'newLost',
  'newXinfo',
  'newUuid',
] as const

interface AppliedIncremental {
  readonly inc: Incremental
  readonly hadPrimaryAffinity: boolean
  readonly result: E.Either<DecodeError, OsdPart>
}

interface CacheEntry {
  applied: AppliedIncremental | undefined
}

// The last incremental that was applied to an array of OSDs. A leader applies its pending incremental several times while it
// fills in the other fields. With this cache it gets the same OSD objects each time, so their cached encoding stays valid.
const lastApplied = new Memo<OsdMap['osds'], CacheEntry>()
// The entry that holds an array as its result, which is emptied when that array is changed in turn. Otherwise the entries would form a chain,
// and one old array, such as that of the empty map, would keep those of all later epochs.
const holders = new Memo<OsdMap['osds'], CacheEntry>()

/**
 * Returns the OSDs after `inc` is applied; `map` must already have the epoch and time of `inc`. Errors: BadValue for an OSD at or above
 * max_osd.
 */
export const applyOsdChanges = (map: OsdMap, inc: Incremental): E.Either<DecodeError, OsdPart> => {
  const { osds, hasPrimaryAffinity: hadPrimaryAffinity } = map
  const last = lastApplied.get(osds)?.applied
  const isCacheHit =
    last?.hadPrimaryAffinity === hadPrimaryAffinity &&
    OSD_FIELDS.every((field) => last.inc[field] === inc[field])
  if (isCacheHit) return last.result
  const result = computeOsdChanges(map, inc, changedCopy)
  const entry = lastApplied.set(osds, { applied: { inc, hadPrimaryAffinity, result } })
  if (E.isRight(result) && result.right.osds !== osds) {
    recordChangedCopy(osds, result.right.osds)
    const holder = holders.get(osds)
    if (holder !== undefined) holder.applied = undefined
    holders.set(result.right.osds, entry)
  }
  return result
}

/** Like `applyOsdChanges`, without the cache. `arrayOf` makes the new array of OSDs. */
export const computeOsdChanges = (
  map: OsdMap,
  inc: Incremental,
  arrayOf: typeof changedCopy,
): E.Either<DecodeError, OsdPart> => {
  const { osds, hasPrimaryAffinity } = map
  if (!touchesOsds(inc)) return E.right({ osds, hasPrimaryAffinity })
  const maxOsd = inc.newMaxOsd >= 0 ? inc.newMaxOsd : osds.length
  const edits = new OsdEdits(osds, maxOsd)
  edits.each(inc.newWeight, setWeight)
  edits.each(inc.newPrimaryAffinity, (osd, affinity) => (osd.primaryAffinity = affinity))
  const removedIds: number[] = []
  edits.each(inc.newState, (osd, stateBits, id) => {
    const bits = stateBits === 0 ? OSD_STATE.UP : stateBits
    if (clearsExists(osd, bits)) removedIds.push(id)
    toggleState(osd, bits, map)
  })
  edits.each(inc.newUpClient, (osd, clientAddrs, id) => {
    osd.state = (osd.state | OSD_STATE.EXISTS | OSD_STATE.UP) & ~OSD_STATE.STOP
    osd.clientAddrs = clientAddrs
    osd.hbBackAddrs = inc.newHbBackUp.get(id) ?? NO_ADDRS
    osd.hbFrontAddrs = inc.newHbFrontUp.get(id) ?? NO_ADDRS
    osd.info = { ...osd.info, upFrom: map.epoch }
  })
  edits.each(inc.newUpCluster, (osd, addrs) => (osd.clusterAddrs = addrs))
  edits.each(inc.newUpThru, (osd, upThru) => (osd.info = { ...osd.info, upThru }))
  edits.each(inc.newLastCleanInterval, (osd, [lastCleanBegin, lastCleanEnd]) => {
    osd.info = { ...osd.info, lastCleanBegin, lastCleanEnd }
  })
  edits.each(inc.newLost, (osd, lostAt) => (osd.info = { ...osd.info, lostAt }))
  edits.each(inc.newXinfo, (osd, xinfo) => (osd.xinfo = xinfo))
  edits.each(inc.newUuid, (osd, uuid) => (osd.uuid = uuid))
  if (edits.firstInvalidId !== undefined)
    return E.left({ _tag: 'BadValue', at: 0, what: `osd.${edits.firstInvalidId} is not below max_osd` })
  const next = arrayOf<Osd>(osds, edits.changed, maxOsd, NO_OSD)
  const resized = Array.from(
    { length: Math.abs(maxOsd - osds.length) },
    (_, i) => Math.min(maxOsd, osds.length) + i,
  )
  const ids = [...edits.changed.keys(), ...resized]
  OSD_SUMMARIES.carry(osds, next, ids)
  carryDeviceStates(osds, next, ids)
  return E.right({
    osds: next,
    // Removing an OSD resets its primary affinity, and in Ceph setting any affinity allocates the vector osd_primary_affinity.
    hasPrimaryAffinity: hasPrimaryAffinity || inc.newPrimaryAffinity.size > 0 || removedIds.length > 0,
  })
}

const touchesOsds = (inc: Incremental): boolean =>
  inc.newMaxOsd >= 0 ||
  [
    inc.newWeight,
    inc.newPrimaryAffinity,
    inc.newState,
    inc.newUpClient,
    inc.newUpCluster,
    inc.newUpThru,
    inc.newLastCleanInterval,
    inc.newLost,
    inc.newXinfo,
    inc.newUuid,
  ].some((changes) => changes.size > 0)

// Sets an OSD's weight. A non-zero weight marks the OSD in, which also sets EXISTS and clears the saved old weight.
const setWeight = (osd: MutableOsd, weight: number): void => {
  osd.weight = weight
  if (weight === OSD_WEIGHT_OUT) return
  osd.state = (osd.state | OSD_STATE.EXISTS) & ~(OSD_STATE.AUTOOUT | OSD_STATE.NEW)
  if (osd.xinfo.oldWeight !== 0) osd.xinfo = { ...osd.xinfo, oldWeight: 0 }
}

const clearsExists = (osd: Osd, bits: number): boolean => (osd.state & bits & OSD_STATE.EXISTS) !== 0

// Toggles state bits. An OSD that ceases to exist keeps its weight and loses everything else.
const toggleState = (osd: MutableOsd, bits: number, map: OsdMap): void => {
  if (clearsExists(osd, bits)) {
    Object.assign(osd, NO_OSD, { weight: osd.weight })
    return
  }
  if ((osd.state & bits & OSD_STATE.UP) !== 0) {
    osd.info = { ...osd.info, downAt: map.epoch }
    osd.xinfo = { ...osd.xinfo, downStamp: map.modified }
  }
  osd.state ^= bits
}
