/**
 * Checks whether a CRUSH rule could have chosen a given set of OSDs, in order to validate an upmap.
 * Source: ceph src/crush/CrushWrapper.cc CrushWrapper::verify_upmap, get_parent_of_type, get_rule_weight_osd_map.
 */
import { Memo, memoize } from '#base/memo.ts'
import { bucketOf, type CrushMap, type CrushRuleStep, RULE_OP } from './crush-map.ts'
import { devicesUnder } from './location.ts'
import { ruleWeights } from './rule-weight.ts'

const CHOOSELEAF_OPS: readonly number[] = [RULE_OP.chooseleaf_firstn, RULE_OP.chooseleaf_indep]
const CHOOSE_OPS: readonly number[] = [RULE_OP.choose_firstn, RULE_OP.choose_indep]

/** Whether each OSD has a non-zero weight under the roots that the rule takes. The rule must exist. */
export const haveWeights = (map: CrushMap, ruleId: number, osds: readonly number[]): boolean => {
  const weights = weightsOf(map, ruleId)
  return osds.every((osd) => (weights.get(osd) ?? 0) !== 0)
}

/** Whether the rule exists, and the OSDs are in roots and failure domains that the rule could choose. */
export const allowsOsds = (
  map: CrushMap,
  ruleId: number,
  poolSize: number,
  osds: readonly number[],
): boolean => {
  const steps = map.rules[ruleId]?.steps
  if (steps === undefined) return false
  return (
    steps.every((step) => satisfiesFailureDomains(map, ruleId, step, poolSize, osds)) &&
    matchesTakeSteps(map, steps, poolSize, osds)
  )
}

/** Whether the OSD is below a root that the rule takes. */
export const ruleReaches = (map: CrushMap, ruleId: number, osd: number): boolean =>
  (map.rules[ruleId]?.steps ?? []).some(
    ({ op, arg1: root }) => op === RULE_OP.take && (root === osd || subtreeOf(map, root).devices.has(osd)),
  )

/** The devices and failure domains below a root. */
interface Subtree {
  readonly devices: ReadonlySet<number>
  /** By type: device → the first bucket of this type, at or below the root, that holds it. */
  readonly domains: Map<number, ReadonlyMap<number, number>>
}

// The subtrees by map and root. They are cached because a cluster may have an upmap for every PG.
const cachedSubtrees = new Memo<CrushMap, Map<number, Subtree>>()

const subtreeOf = (map: CrushMap, root: number): Subtree => {
  const roots = cachedSubtrees.get(map) ?? new Map<number, Subtree>()
  cachedSubtrees.set(map, roots)
  const cached = roots.get(root)
  if (cached !== undefined) return cached
  const subtree = { devices: new Set(devicesUnder(map, root)), domains: new Map<never, never>() }
  roots.set(root, subtree)
  return subtree
}

const cachedWeights = memoize((_: CrushMap) => new Map<number, ReadonlyMap<number, number>>())

/** The cached `ruleWeights` of a rule. If an OSD is in several buckets, only its last weight counts. */
const weightsOf = (map: CrushMap, ruleId: number): ReadonlyMap<number, number> => {
  const weights = cachedWeights(map).get(ruleId) ?? ruleWeights(map, ruleId)
  cachedWeights(map).set(ruleId, weights)
  return weights
}

/** The bucket of a type, at or below `root`, that holds the OSD. */
const domainOf = (map: CrushMap, root: number, type: number, osd: number): number | undefined => {
  const { domains } = subtreeOf(map, root)
  const domainByOsd = domains.get(type) ?? domainsBelow(map, root, type)
  domains.set(type, domainByOsd)
  return domainByOsd.get(osd)
}

/** The bucket of a type that holds the OSD, below the root with the lowest id among those that the rule takes. */
export const domainInRule = (
  map: CrushMap,
  ruleId: number,
  type: number,
  osd: number,
): number | undefined => {
  let [lowestRoot, domain]: [number, number | undefined] = [Infinity, undefined]
  for (const { op, arg1: root } of map.rules[ruleId]?.steps ?? []) {
    const found = op === RULE_OP.take && root < lowestRoot ? domainOf(map, root, type, osd) : undefined
    if (found !== undefined) [lowestRoot, domain] = [root, found]
  }
  return domain
}

const domainsBelow = (map: CrushMap, root: number, type: number): ReadonlyMap<number, number> => {
  const domains = new Map<number, number>()
  const collect = (id: number): void => {
    const bucket = bucketOf(map, id)
    if (bucket?.type !== type) for (const item of bucket?.items ?? []) collect(item)
    else for (const device of devicesUnder(map, id)) if (!domains.has(device)) domains.set(device, id)
  }
  collect(root)
  return domains
}

const countOf = ({ arg1 }: CrushRuleStep, poolSize: number): number => (arg1 <= 0 ? arg1 + poolSize : arg1)

const isFirst = (item: number, at: number, all: readonly number[]): boolean => all.indexOf(item) === at

const satisfiesFailureDomains = (
  map: CrushMap,
  ruleId: number,
  step: CrushRuleStep,
  poolSize: number,
  osds: readonly number[],
): boolean => {
  const type = step.arg2
  const isChooseleaf = CHOOSELEAF_OPS.includes(step.op)
  if (type === 0 || !(isChooseleaf || CHOOSE_OPS.includes(step.op))) return true
  const domains = osds
    .filter(isFirst)
    .map((osd) => domainInRule(map, ruleId, type, osd))
    .filter((domain) => domain !== undefined)
  const distinctCount = domains.filter(isFirst).length
  return isChooseleaf ? distinctCount === domains.length : distinctCount <= countOf(step, poolSize)
}

/** Whether each OSD is under the right root: a rule with several `take` steps fills the result positions root by root. */
const matchesTakeSteps = (
  map: CrushMap,
  steps: readonly CrushRuleStep[],
  poolSize: number,
  osds: readonly number[],
): boolean => {
  let position = 0
  let root = 0
  let count = 1
  for (const step of steps) {
    if (step.op === RULE_OP.take) root = step.arg1
    else if (step.op === RULE_OP.emit) {
      const { devices } = subtreeOf(map, root)
      if (root < 0 && !osds.slice(position, position + count).every((osd) => devices.has(osd))) return false
      position += count
      count = 1
    } else if (CHOOSELEAF_OPS.includes(step.op) || CHOOSE_OPS.includes(step.op))
      count *= countOf(step, poolSize)
  }
  return true
}
