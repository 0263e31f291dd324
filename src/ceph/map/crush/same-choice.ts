/**
 * Determines whether a changed CRUSH map gives the same placement, by observing the mapping with the old map; this is much cheaper than a
 * second mapping. A mapping is a sequence of choices from buckets and of tests whether a device is out. If each of them has the same
 * outcome in both maps, the results are equal. When in doubt, the results are reported as different.
 */
import { memoize } from '#base/memo.ts'
import { sameNumbers } from '#base/ordered.ts'
import type { ChooseContext, MappingObserver } from './choose.ts'
import { straw2Draw } from './choose-bucket.ts'
import { bucketOf, type ChooseArg, type CrushBucket, type CrushMap, isMsrRule, RULE_OP } from './crush-map.ts'

type MapInputs = Pick<ChooseContext, 'map' | 'weights' | 'chooseArgs'>

/** Returns whether the changed bucket, like the old bucket, chooses `item` for input `x` and replica number `r`. */
type ChoiceCheck = (x: number, r: number, item: number) => boolean

const ALWAYS_SAME_CHOICE: ChoiceCheck = () => true
const NEVER_SAME_CHOICE: ChoiceCheck = () => false

// Each pool compares the same buckets.
const textOf = memoize((value: object): string => JSON.stringify(value))

const isEqual = (a: object | undefined, b: object | undefined): boolean =>
  a === b || (a !== undefined && b !== undefined && textOf(a) === textOf(b))

/** The weights that a bucket draws with; undefined unless it is straw2, uses its items' own ids, and has one row of weights. */
const straw2WeightsOf = (bucket: CrushBucket, arg: ChooseArg | undefined): readonly number[] | undefined =>
  bucket.alg !== 'straw2' || (arg !== undefined && (arg.ids.length > 0 || arg.weightSet.length > 1))
    ? undefined
    : (arg?.weightSet[0] ?? bucket.itemWeights)

// Creates the `ChoiceCheck` for a bucket. An item's straw depends only on that item's weight, and never gets shorter when the weight
// rises. So the chosen item still wins if its weight has not fallen, and every item whose weight has risen still has a shorter straw.
const createChoiceCheck = (old: MapInputs, next: MapInputs, bucket: CrushBucket): ChoiceCheck => {
  const changedBucket = bucketOf(next.map, bucket.id)
  const [oldArg, arg] = [old, next].map(({ chooseArgs }) => chooseArgs?.get(-1 - bucket.id))
  if (isEqual(bucket, changedBucket) && isEqual(oldArg, arg)) return ALWAYS_SAME_CHOICE
  const { items } = bucket
  if (
    changedBucket === undefined ||
    !sameNumbers(items, changedBucket.items) ||
    new Set(items).size < items.length
  )
    return NEVER_SAME_CHOICE
  const [oldWeights, newWeights] = [straw2WeightsOf(bucket, oldArg), straw2WeightsOf(changedBucket, arg)]
  if (oldWeights === undefined || newWeights === undefined) return NEVER_SAME_CHOICE
  const weights = new Map(items.map((item, i) => [item, newWeights[i] ?? 0]))
  const lighterItems = new Set(items.filter((_, i) => (newWeights[i] ?? 0) < (oldWeights[i] ?? 0)))
  const heavierItems = items.filter((_, i) => (newWeights[i] ?? 0) > (oldWeights[i] ?? 0))
  const draw = (x: number, r: number, item: number): number => straw2Draw(x, item, r, weights.get(item) ?? 0)
  return (x, r, item) => {
    if (lighterItems.has(item)) return false
    if (heavierItems.length === 0) return true
    const winningDraw = draw(x, r, item)
    return heavierItems.every((other) => other === item || draw(x, r, other) < winningDraw)
  }
}

/** Whether nothing has changed that the rule reads: the tunables, the rule itself, and the buckets below its roots with their weight sets. */
export const hasSameSubtrees = (old: MapInputs, next: MapInputs, ruleId: number): boolean => {
  if (old.map === next.map) return true
  const isSame = (item: number): boolean => {
    if (item >= 0) return item < old.map.maxDevices === item < next.map.maxDevices
    const bucket = bucketOf(old.map, item)
    return (
      isEqual(bucket, bucketOf(next.map, item)) &&
      isEqual(old.chooseArgs?.get(-1 - item), next.chooseArgs?.get(-1 - item)) &&
      (bucket?.items ?? []).every(isSame)
    )
  }
  const rule = old.map.rules[ruleId]
  return (
    isEqual(old.map.tunables, next.map.tunables) &&
    isEqual(rule, next.map.rules[ruleId]) &&
    (rule?.steps ?? []).every(({ op, arg1 }) => op !== RULE_OP.take || isSame(arg1))
  )
}

/** Whether both maps have the same rule and tunables, and each old item still exists with the same type. Always false for MSR rules. */
const hasSameShape = (old: CrushMap, next: CrushMap, ruleId: number): boolean => {
  const rule = old.rules[ruleId]
  if (rule === undefined || isMsrRule(rule)) return false
  if (old === next) return true
  const keepsItem = (item: number): boolean =>
    item >= 0 ? item < Math.min(old.maxDevices, next.maxDevices) : bucketOf(old, item) !== undefined
  const keepsBucket = ({ id, type, items }: CrushBucket): boolean => {
    const changedBucket = bucketOf(next, id)
    return (
      changedBucket?.type === type &&
      (items.length > 0 || changedBucket.items.length === 0) &&
      items.every(keepsItem)
    )
  }
  return (
    isEqual(old.tunables, next.tunables) &&
    isEqual(rule, next.rules[ruleId]) &&
    rule.steps.every(({ op, arg1 }) => op !== RULE_OP.take || keepsItem(arg1)) &&
    old.buckets.every((bucket) => bucket === undefined || keepsBucket(bucket))
  )
}

/**
 * Creates a `MappingObserver` for mappings with `old`; undefined if the maps differ too much. Its `checkAndReset` returns whether `next` gives
 * the same result for the input that was mapped since the previous call.
 */
export const sameChoiceObserver = (
  old: MapInputs,
  next: MapInputs,
  ruleId: number,
): (MappingObserver & { readonly checkAndReset: () => boolean }) | undefined => {
  if (!hasSameShape(old.map, next.map, ruleId)) return undefined
  const choiceChecks = old.map.buckets.map((bucket) =>
    bucket ? createChoiceCheck(old, next, bucket) : NEVER_SAME_CHOICE,
  )
  let isSame = true
  return {
    onChoice: (bucket, x, r, item) => {
      const check = choiceChecks[-1 - bucket.id] ?? NEVER_SAME_CHOICE
      if (check !== ALWAYS_SAME_CHOICE) isSame &&= check(x, r, item)
    },
    onOutTest: (device) => {
      isSame &&= old.weights[device] === next.weights[device]
    },
    checkAndReset: () => {
      const result = isSame
      isSame = true
      return result
    },
  }
}
