/**
 * The share of a rule's data that each device may get.
 *
 * Units: fractions that sum to 1 for each `take` step of the rule; 32-bit floats, as in Ceph.
 * Source: ceph src/crush/CrushWrapper.cc CrushWrapper::get_rule_weight_osd_map.
 */
import { byNumber, sortedEntries } from '../../base/ordered.ts'
import { bucketOf, type CrushMap, itemWeight, RULE_OP } from './crush-map.ts'

const f32 = Math.fround

/** Device → its share, in the order of device ids; empty when the rule does not exist. */
export const ruleWeights = (map: CrushMap, ruleId: number): ReadonlyMap<number, number> => {
  const shares = new Map<number, number>()
  for (const { op, arg1 } of map.rules[ruleId]?.steps ?? [])
    if (op === RULE_OP.take)
      for (const [device, share] of sharesBelow(map, arg1))
        shares.set(device, f32((shares.get(device) ?? 0) + share))
  return new Map(sortedEntries(shares, byNumber))
}

const sharesBelow = (map: CrushMap, root: number): ReadonlyMap<number, number> => {
  if (root >= 0) return new Map([[root, 1]])
  const weights = new Map<number, number>()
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
  return new Map([...weights].map(([device, weight]) => [device, f32(weight / sum)]))
}
