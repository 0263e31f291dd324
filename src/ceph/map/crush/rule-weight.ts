/**
 * The share of a rule's data that each device may get.
 *
 * Units: fractions that sum to 1, for the whole rule if `isJoint`, and otherwise for each `take` step; 32-bit floats, as in Ceph.
 * Source: ceph src/crush/CrushWrapper.cc CrushWrapper::get_rule_weight_osd_map.
 */
import { byNumber, sortedEntries } from '#base/ordered.ts'
import { bucketOf, type CrushMap, itemWeight, RULE_OP } from './crush-map.ts'

const f32 = Math.fround

/** Device → its share, in the order of device ids; empty when the rule does not exist. */
export const ruleWeights = (map: CrushMap, ruleId: number, isJoint = false): ReadonlyMap<number, number> => {
  const shares = new Map<number, number>()
  const roots = (map.rules[ruleId]?.steps ?? []).flatMap(({ op, arg1 }) => (op === RULE_OP.take ? arg1 : []))
  for (const group of isJoint ? [roots] : roots.map((root) => [root]))
    for (const [device, share] of sharesBelow(map, group))
      shares.set(device, f32((shares.get(device) ?? 0) + share))
  return new Map(sortedEntries(shares, byNumber))
}

const sharesBelow = (map: CrushMap, roots: readonly number[]): ReadonlyMap<number, number> => {
  const weights = new Map<number, number>()
  let sum = 0
  for (const root of roots) {
    // As in Ceph, a step that takes a device replaces the sum.
    if (root >= 0) weights.set(root, 1)
    sum = root >= 0 ? 1 : f32(sum + collectWeights(map, root, weights))
  }
  return new Map([...weights].map(([device, weight]) => [device, f32(weight / sum)]))
}

/** Enters the devices below `root` in `weights`, and returns their total. */
const collectWeights = (map: CrushMap, root: number, weights: Map<number, number>): number => {
  let sum = 0
  // Breadth first: the order affects how a sum of floats is rounded.
  const queue = [root]
  for (const id of queue) {
    const bucket = bucketOf(map, id)
    if (bucket === undefined) continue
    for (const [position, item] of bucket.items.entries())
      if (item < 0) queue.push(item)
      else {
        const weight = f32(itemWeight(bucket, position))
        weights.set(item, weight)
        sum = f32(sum + weight)
      }
  }
  return sum
}
