/**
 * Finds out, while an input is mapped, whether a changed map gives the same result, at a fraction of the cost of mapping it again.
 * A mapping is a sequence of choices from buckets and tests of devices; if each has the same outcome, so has the whole. When in
 * doubt, the verdict is that they differ.
 */
import { sameNumbers } from '../../base/ordered.ts'
import { straw2Draw } from './choose-bucket.ts'
import type { ChooseContext, Witness } from './choose.ts'
import { bucketOf, type ChooseArg, type CrushBucket, type CrushMap, isMsrRule, RULE_OP } from './crush-map.ts'

type Side = Pick<ChooseContext, 'map' | 'weights' | 'chooseArgs'>

/** Whether the changed bucket chooses `item` too. */
type Agrees = (x: number, r: number, item: number) => boolean

const ALWAYS: Agrees = () => true
const NEVER: Agrees = () => false

const isEqual = (a: unknown, b: unknown): boolean => a === b || JSON.stringify(a) === JSON.stringify(b)

/** Undefined unless the bucket is straw2, and draws with its items' ids and one row of weights. */
const plainWeights = (bucket: CrushBucket, arg: ChooseArg | undefined): readonly number[] | undefined =>
  bucket.alg !== 'straw2' || (arg !== undefined && (arg.ids.length > 0 || arg.weightSet.length > 1))
    ? undefined
    : (arg?.weightSet[0] ?? bucket.itemWeights)

// A straw depends only on its own item's weight, and is no shorter for a greater one. So the chosen item stays the longest if
// its weight has not fallen, and no item whose weight has risen reaches it.
const agreement = (old: Side, next: Side, bucket: CrushBucket): Agrees => {
  const changed = bucketOf(next.map, bucket.id)
  const [oldArg, arg] = [old, next].map(({ chooseArgs }) => chooseArgs?.get(-1 - bucket.id))
  if (isEqual(bucket, changed) && isEqual(oldArg, arg)) return ALWAYS
  const { items } = bucket
  if (changed === undefined || !sameNumbers(items, changed.items) || new Set(items).size < items.length)
    return NEVER
  const [before, after] = [plainWeights(bucket, oldArg), plainWeights(changed, arg)]
  if (before === undefined || after === undefined) return NEVER
  const weights = new Map(items.map((item, i) => [item, after[i] ?? 0]))
  const fallen = new Set(items.filter((_, i) => (after[i] ?? 0) < (before[i] ?? 0)))
  const risen = items.filter((_, i) => (after[i] ?? 0) > (before[i] ?? 0))
  const draw = (x: number, r: number, item: number): number => straw2Draw(x, item, r, weights.get(item) ?? 0)
  return (x, r, item) => {
    if (fallen.has(item)) return false
    if (risen.length === 0) return true
    const longest = draw(x, r, item)
    return risen.every((other) => other === item || draw(x, r, other) < longest)
  }
}

/** Whether all that a mapping reads besides its choices and tests is the same. */
const hasSameShape = (old: CrushMap, next: CrushMap, ruleId: number): boolean => {
  const rule = old.rules[ruleId]
  if (rule === undefined || isMsrRule(rule)) return false
  if (old === next) return true
  const keepsItem = (item: number): boolean =>
    item >= 0 ? item < Math.min(old.maxDevices, next.maxDevices) : bucketOf(old, item) !== undefined
  const keepsBucket = ({ id, type, items }: CrushBucket): boolean => {
    const changed = bucketOf(next, id)
    return (
      changed?.type === type && (items.length > 0 || changed.items.length === 0) && items.every(keepsItem)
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
 * A witness for mappings by `old`; undefined if the maps differ too much. Its `verdict` says whether `next` gives the same result
 * for the input that was mapped since the last verdict.
 */
export const sameChoice = (
  old: Side,
  next: Side,
  ruleId: number,
): (Witness & { readonly verdict: () => boolean }) | undefined => {
  if (!hasSameShape(old.map, next.map, ruleId)) return undefined
  const agreements = old.map.buckets.map((bucket) => (bucket ? agreement(old, next, bucket) : NEVER))
  let isSame = true
  return {
    chose: (bucket, x, r, item) => {
      const agrees = agreements[-1 - bucket.id] ?? NEVER
      if (agrees !== ALWAYS) isSame &&= agrees(x, r, item)
    },
    tested: (device) => {
      isSame &&= old.weights[device] === next.weights[device]
    },
    verdict: () => {
      const result = isSame
      isSame = true
      return result
    },
  }
}
