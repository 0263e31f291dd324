/**
 * Chooses several distinct items below a bucket: depth first (firstn, for replicas) or with fixed positions (indep, for
 * erasure-coded shards).
 * Source: ceph src/crush/mapper.c crush_choose_firstn, crush_choose_indep, is_out.
 */
import { chooseByPermutation, chooseFromBucket } from './choose-bucket.ts'
import {
  bucketOf,
  type ChooseArg,
  CRUSH_ITEM_NONE,
  CRUSH_ITEM_UNDEF,
  type CrushBucket,
  type CrushMap,
  WEIGHT_ONE,
} from './crush-map.ts'
import { hash2 } from './hash.ts'

/** The inputs that are constant during one mapping. */
export interface ChooseContext {
  readonly map: CrushMap
  /** The in/out weights by device id, in 16.16 fixed point. Devices beyond the end of the array are out. */
  readonly weights: readonly number[]
  readonly x: number
  /** The weight set to use, by bucket index. */
  readonly chooseArgs: ReadonlyMap<number, ChooseArg> | undefined
  readonly localRetries: number
  readonly localFallbackRetries: number
  readonly varyR: number
  readonly stable: boolean
  /** Limits the work of the whole mapping; undefined for no limit. */
  readonly workBudget: WorkBudget | undefined
  readonly observer?: MappingObserver | undefined
}

/** Callbacks for each decision of a mapping that depends on a weight; see same-choice.ts. */
export interface MappingObserver {
  readonly onChoice: (bucket: CrushBucket, x: number, r: number, item: number) => void
  readonly onOutTest: (device: number) => void
  /** Replaces `chooseFromBucket`; see choice-cache.ts. */
  readonly choose?: typeof chooseFromBucket | undefined
}

/** The number of items that a mapping may still examine; negative once the mapping has been aborted. */
interface WorkBudget {
  left: number
}

/** Deducts `items` + 1 from the work budget, and returns whether the budget is exceeded. */
export const exceedsWorkBudget = ({ workBudget }: ChooseContext, items = 0): boolean =>
  workBudget !== undefined && (workBudget.left -= items + 1) < 0

/** Whether a device is out for input `x`. A device with a weight below 1.0 accepts only that fraction of the inputs. */
export const isOut = ({ weights, x, observer }: ChooseContext, device: number): boolean => {
  observer?.onOutTest(device)
  const weight = weights[device] ?? 0
  if (weight >= WEIGHT_ONE) return false
  return weight === 0 || (hash2(x, device) & 0xffff) >= weight
}

export const chooseArgOf = (context: ChooseContext, bucket: CrushBucket): ChooseArg | undefined =>
  context.chooseArgs?.get(-1 - bucket.id)

const typeOf = (map: CrushMap, item: number): number => (item >= 0 ? 0 : (bucketOf(map, item)?.type ?? -1))

/** Arguments of one choose_firstn call: what to choose, where to store it, and how often to try. */
interface FirstnCall {
  readonly bucket: CrushBucket
  readonly numrep: number
  readonly type: number
  readonly out: number[]
  /** Receives a device below each chosen item (chooseleaf); undefined when only the items themselves are chosen. */
  readonly leaves: number[] | undefined
  readonly tries: number
  readonly recurseTries: number
  readonly parentR: number
}

/** Fills `out` from `outpos` on with up to `count` items; returns the new length. */
export const chooseFirstn = (
  context: ChooseContext,
  call: FirstnCall,
  outpos: number,
  count: number,
): number => {
  let filledCount = outpos
  let freeSlots = count
  for (let rep = context.stable ? 0 : outpos; rep < call.numrep && freeSlots > 0; rep++) {
    if (exceedsWorkBudget(context)) break
    const item = placeReplica(context, call, rep, filledCount, freeSlots)
    if (item === undefined) continue
    call.out[filledCount] = item
    filledCount++
    freeSlots--
  }
  return filledCount
}

// Chooses the item for one replica; undefined when the search fails. `ftotal` counts all failures, `flocal` the failures since the
// last descent.
const placeReplica = (
  context: ChooseContext,
  call: FirstnCall,
  rep: number,
  outpos: number,
  freeSlots: number,
): number | undefined => {
  const { map, x, localRetries, localFallbackRetries } = context
  let ftotal = 0
  for (;;) {
    let bucket = call.bucket
    let flocal = 0
    for (;;) {
      const r = rep + call.parentR + ftotal
      const size = bucket.items.length
      if (exceedsWorkBudget(context, size)) return undefined
      let collide = false
      if (size > 0) {
        const exhaustive = localFallbackRetries > 0 && flocal >= size >> 1 && flocal > localFallbackRetries
        const item = exhaustive
          ? chooseByPermutation(bucket, x, r)
          : (context.observer?.choose ?? chooseFromBucket)(bucket, x, r, chooseArgOf(context, bucket), outpos)
        context.observer?.onChoice(bucket, x, r, item)
        if (item >= map.maxDevices) return undefined
        if (typeOf(map, item) !== call.type) {
          const next = item >= 0 ? undefined : bucketOf(map, item)
          if (next === undefined) return undefined
          bucket = next
          continue
        }
        collide = call.out.lastIndexOf(item, outpos - 1) >= 0 && outpos > 0
        if (!collide && isUsable(context, call, item, r, outpos, freeSlots)) return item
      }
      ftotal++
      flocal++
      if (collide && flocal <= localRetries) continue
      if (localFallbackRetries > 0 && flocal <= size + localFallbackRetries) continue
      if (ftotal < call.tries) break
      return undefined
    }
  }
}

// An item is usable when it is not an out device and, for chooseleaf, a device below it can be chosen.
const isUsable = (
  context: ChooseContext,
  call: FirstnCall,
  item: number,
  r: number,
  outpos: number,
  freeSlots: number,
): boolean => {
  if (call.leaves !== undefined) {
    const childBucket = bucketOf(context.map, item)
    if (item >= 0 || childBucket === undefined) call.leaves[outpos] = item
    else {
      const leafCall: FirstnCall = {
        bucket: childBucket,
        numrep: context.stable ? 1 : outpos + 1,
        type: 0,
        out: call.leaves,
        leaves: undefined,
        tries: call.recurseTries,
        recurseTries: 0,
        parentR: context.varyR > 0 ? r >> (context.varyR - 1) : 0,
      }
      if (chooseFirstn(context, leafCall, outpos, freeSlots) <= outpos) return false
    }
  }
  return item < 0 || !isOut(context, item)
}

/** Arguments of one choose_indep call. */
interface IndepCall {
  readonly bucket: CrushBucket
  readonly numrep: number
  readonly type: number
  readonly out: number[]
  readonly leaves: number[] | undefined
  readonly tries: number
  readonly recurseTries: number
  readonly parentR: number
}

/** Fills `out` from `outpos` on with `count` items, CRUSH_ITEM_NONE where none is found. */
export const chooseIndep = (context: ChooseContext, call: IndepCall, outpos: number, count: number): void => {
  const { out, leaves } = call
  const end = outpos + count
  for (let rep = outpos; rep < end; rep++) {
    out[rep] = CRUSH_ITEM_UNDEF
    if (leaves !== undefined) leaves[rep] = CRUSH_ITEM_UNDEF
  }
  let unfilledCount = count
  for (let ftotal = 0; unfilledCount > 0 && ftotal < call.tries && !exceedsWorkBudget(context); ftotal++)
    for (let rep = outpos; rep < end; rep++) {
      if (out[rep] !== CRUSH_ITEM_UNDEF) continue
      const item = placeShard(context, call, rep, ftotal, outpos, end)
      if (item === undefined) continue
      out[rep] = item
      if (item === CRUSH_ITEM_NONE && leaves !== undefined) leaves[rep] = item
      unfilledCount--
    }
  for (let rep = outpos; rep < end; rep++) {
    if (out[rep] === CRUSH_ITEM_UNDEF) out[rep] = CRUSH_ITEM_NONE
    if (leaves?.[rep] === CRUSH_ITEM_UNDEF) leaves[rep] = CRUSH_ITEM_NONE
  }
}

// Chooses the item for one position. Returns undefined if the caller should retry, and CRUSH_ITEM_NONE if a retry cannot help.
const placeShard = (
  context: ChooseContext,
  call: IndepCall,
  rep: number,
  ftotal: number,
  begin: number,
  end: number,
): number | undefined => {
  const { map, x } = context
  let bucket = call.bucket
  for (;;) {
    const size = bucket.items.length
    if (size === 0 || exceedsWorkBudget(context, size)) return undefined
    // A uniform bucket whose size is a multiple of `numrep` would otherwise repeat its choices in later rounds.
    const stride = bucket.alg === 'uniform' && size % call.numrep === 0 ? call.numrep + 1 : call.numrep
    const r = rep + call.parentR + stride * ftotal
    const item = (context.observer?.choose ?? chooseFromBucket)(
      bucket,
      x,
      r,
      chooseArgOf(context, bucket),
      begin,
    )
    context.observer?.onChoice(bucket, x, r, item)
    if (item >= map.maxDevices) return CRUSH_ITEM_NONE
    if (typeOf(map, item) !== call.type) {
      const next = item >= 0 ? undefined : bucketOf(map, item)
      if (next === undefined) return CRUSH_ITEM_NONE
      bucket = next
      continue
    }
    for (let i = begin; i < end; i++) if (call.out[i] === item) return undefined
    if (call.leaves !== undefined && !placeLeaf(context, call, item, rep, r)) return undefined
    return item >= 0 && isOut(context, item) ? undefined : item
  }
}

const placeLeaf = (
  context: ChooseContext,
  call: IndepCall,
  item: number,
  rep: number,
  r: number,
): boolean => {
  const leaves = call.leaves ?? []
  const childBucket = bucketOf(context.map, item)
  if (item >= 0 || childBucket === undefined) {
    leaves[rep] = item
    return true
  }
  const leafCall: IndepCall = {
    bucket: childBucket,
    numrep: call.numrep,
    type: 0,
    out: leaves,
    leaves: undefined,
    tries: call.recurseTries,
    recurseTries: 0,
    parentR: r,
  }
  chooseIndep(context, leafCall, rep, 1)
  return leaves[rep] !== CRUSH_ITEM_NONE
}
