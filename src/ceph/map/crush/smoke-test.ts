/**
 * Checks whether a CRUSH map that an operator supplies is usable.
 *
 * Ceph maps a few inputs in a separate process, and refuses the map when that process crashes or takes too long. This
 * monitor checks the map's structure, and aborts a test mapping after a fixed number of steps.
 * Differs (safe): Monclave checks the whole structure of a CRUSH map that an operator supplies. Ceph only maps a few test inputs, so it
 * accepts a map with faults that these inputs do not reach, and crashes later.
 * Source: ceph src/crush/CrushTester.cc CrushTester::test_with_fork.
 */
import { buildBucket, contentOf } from './bucket.ts'
import {
  CRUSH_HASH_RJENKINS1,
  type CrushBucket,
  type CrushMap,
  type CrushRule,
  RULE_OP,
  WEIGHT_ONE,
} from './crush-map.ts'
import { runRule } from './do-rule.ts'
import { isShadowItem } from './location.ts'
import { ANY_SIZE } from './rule-edit.ts'

/** Returns an error message about the first invalid bucket, name, class or weight set; undefined when all are valid. */
export const findCrushFault = (map: CrushMap): string | undefined => {
  for (const [index, bucket] of map.buckets.entries()) {
    const fault = bucket === undefined ? undefined : findBucketFault(map, index, bucket)
    if (fault !== undefined) return fault
  }
  return findTableFault(map)
}

const findBucketFault = (map: CrushMap, index: number, bucket: CrushBucket): string | undefined => {
  const { id, items, hash } = bucket
  if (id !== -1 - index) return `bucket ${id} is in the place of ${-1 - index}`
  if (hash !== CRUSH_HASH_RJENKINS1) return `bucket ${id} has the unknown hash ${hash}`
  const missingItem = items.find((item) => item < 0 && map.buckets[-1 - item] === undefined)
  if (missingItem !== undefined) return `bucket ${id} holds ${missingItem}, which does not exist`
  const isShadow = isShadowItem(map, id)
  const mismatchedItem = items.find((item) => item < 0 && isShadowItem(map, item) !== isShadow)
  if (mismatchedItem !== undefined)
    return `bucket ${id} holds ${mismatchedItem}, and only one of them is a shadow`
  if (bucket.alg !== 'tree') return undefined
  const { nodeWeights } = buildBucket(bucket, 'tree', contentOf(bucket), 0) as typeof bucket
  return nodeWeights.length === bucket.nodeWeights.length &&
    nodeWeights.every((weight, node) => weight === bucket.nodeWeights[node])
    ? undefined
    : `the weights of bucket ${id} do not add up`
}

/** The maximum number of device ids, far above `mon_max_osd`. A limit is needed because commands iterate over all ids. */
const DEVICES_MAX = 100_000
const TYPE_MAX = 0xffff
const CLASS_ID_MAX = 0x7fff_fffe

const findTableFault = (map: CrushMap): string | undefined => {
  const { typeNames, itemNames, ruleNames, classNames, classBuckets, chooseArgs } = map
  if (map.maxDevices > DEVICES_MAX) return `there cannot be a device ${map.maxDevices - 1}`
  if ([itemNames, ruleNames, classNames].some((names) => [...names.values()].includes('')))
    return 'a name is empty'
  if ([...typeNames.keys()].some((id) => id < 0 || id > TYPE_MAX))
    return 'the id of a bucket type is out of range'
  if ([...classNames.keys()].some((id) => id < 0 || id > CLASS_ID_MAX))
    return 'the id of a device class is out of range'
  const shadows = [...classBuckets.values()].flatMap((classes) => [...classes.values()])
  if (
    new Set(shadows).size < shadows.length ||
    !shadows.every((id) => map.buckets[-1 - id] !== undefined && itemNames.get(id)?.includes('~') === true)
  )
    return 'the table of shadow buckets has an invalid entry'
  for (const args of chooseArgs.values())
    for (const [index, { weightSet }] of args)
      if (weightSet.some((row) => row.length !== map.buckets[index]?.items.length))
        return `a weight-set does not fit bucket ${-1 - index}`
  return undefined
}

/** Limits the paths below a bucket: commands traverse the hierarchy, and visit an item once for each path that leads to it. */
const PATHS_MAX = 10_000_000
const LEVELS_MAX = 100

interface SubtreeSize {
  readonly paths: number
  readonly levels: number
}

const DEVICE_SIZE: SubtreeSize = { paths: 1, levels: 0 }
const UNBOUNDED_SIZE: SubtreeSize = { paths: Infinity, levels: Infinity }

/** Returns an error message if the hierarchy has a cycle, or is too deep or too large. The map must have passed `findCrushFault`. */
export const findHierarchyFault = ({ buckets }: CrushMap): string | undefined => {
  const sizes = new Map<number, SubtreeSize>()
  const ancestors = new Set<number>()
  const subtreeSize = (id: number): SubtreeSize => {
    if (id >= 0) return DEVICE_SIZE
    const cachedSize = sizes.get(id)
    if (cachedSize !== undefined) return cachedSize
    if (ancestors.has(id) || ancestors.size > LEVELS_MAX) return UNBOUNDED_SIZE
    ancestors.add(id)
    let { paths, levels } = DEVICE_SIZE
    for (const item of buckets[-1 - id]?.items ?? []) {
      const child = subtreeSize(item)
      paths += child.paths
      levels = Math.max(levels, child.levels + 1)
    }
    ancestors.delete(id)
    sizes.set(id, { paths, levels })
    return { paths, levels }
  }
  for (const bucket of buckets) {
    if (bucket === undefined) continue
    const { paths, levels } = subtreeSize(bucket.id)
    if (paths > PATHS_MAX || levels > LEVELS_MAX)
      return `there are too many levels or items below bucket ${bucket.id}`
  }
  return undefined
}

const TEST_INPUTS = 50
/** Work limits, in examined items. A mapping above MAPPING_WORK_MAX fails the test; after TEST_WORK_MAX, further inputs are skipped. */
const MAPPING_WORK_MAX = 500_000
const TEST_WORK_MAX = 500_000
/** The limit for each setting in `triesOf`. Test mappings would not reveal a high value, which matters mainly when devices are out. */
const TRIES_MAX = 1000

const TRIES_OPS: readonly number[] = [
  RULE_OP.set_choose_tries,
  RULE_OP.set_chooseleaf_tries,
  RULE_OP.set_choose_local_tries,
  RULE_OP.set_choose_local_fallback_tries,
  RULE_OP.set_msr_descents,
  RULE_OP.set_msr_collision_tries,
]

const triesOf = ({ tunables, rules }: CrushMap): readonly number[] => [
  tunables.chooseTotalTries,
  tunables.chooseLocalTries,
  tunables.chooseLocalFallbackTries,
  tunables.msrDescents,
  tunables.msrCollisionTries,
  ...rules
    .flatMap((rule) => rule?.steps ?? [])
    .flatMap(({ op, arg1 }) => (TRIES_OPS.includes(op) ? [arg1] : [])),
]

/** The number of replicas with which a rule for any pool size is tested. */
const USUAL_SIZE_MAX = 10

const sizesOf = ({ minSize, maxSize }: CrushRule): ReadonlySet<number> =>
  new Set([minSize, maxSize === ANY_SIZE[1] ? USUAL_SIZE_MAX : maxSize])

/** Whether every rule maps the test inputs within the limits on retries and work. The map must have passed `findCrushFault`. */
export const mapsWithinWorkLimit = (map: CrushMap): boolean => {
  if (triesOf(map).some((tries) => tries > TRIES_MAX)) return false
  const weights: number[] = []
  for (const bucket of map.buckets)
    for (const item of bucket?.items ?? []) if (item >= 0) weights[item] = WEIGHT_ONE
  let workSpent = 0
  for (let x = 0; x <= TEST_INPUTS && workSpent < TEST_WORK_MAX; x++)
    for (const [id, rule] of map.rules.entries())
      for (const size of rule === undefined ? [] : sizesOf(rule)) {
        const workBudget = { left: MAPPING_WORK_MAX }
        runRule({ map, x, weights, chooseArgs: undefined, workBudget }, id, size)
        if (workBudget.left < 0) return false
        workSpent += MAPPING_WORK_MAX - workBudget.left
      }
  return true
}
