/** Adds rules to a CRUSH map. Source: ceph src/crush/CrushWrapper.cc CrushWrapper::add_simple_rule_at. */
import { SINCE } from '../release-rule.ts'
import { type CrushRule, MSR_RULE_TYPE, RULE_OP, type CrushMap } from './crush-map.ts'
import type { CrushDraft } from './draft.ts'

interface SimpleRule {
  readonly name: string
  /** Id of the bucket to begin at. */
  readonly root: number
  /** The CRUSH type over which replicas are spread; 0 for devices. */
  readonly failureDomain: number
  readonly mode: 'firstn' | 'indep'
  /** One of POOL_TYPE. */
  readonly poolType: number
  /** Number of failure domains; 0 or undefined for as many as the pool's size. */
  readonly count?: number
  /** The pool sizes that the rule is for; the default depends on `mode`. */
  readonly sizes?: RuleSizes | undefined
}

/** The minimum and maximum number of replicas or chunks that a rule is for. */
export type RuleSizes = readonly [min: number, max: number]

/** The size range of new rules in release 17 and later, where a rule applies to pools of any size. */
export const ANY_SIZE: RuleSizes = [1, 100]

/**
 * The map as a monitor of `release` hands it out. From release 17 on, old rules get the range ANY_SIZE too: Linux's clients still find no
 * OSDs for a pool whose size is outside the range. Source: ceph src/crush/CrushWrapper.cc CrushWrapper::encode.
 */
export const withSizesOfRelease = (map: CrushMap, release: number): CrushMap => {
  if (release < SINCE.rulesForAnySize) return map
  const [minSize, maxSize] = ANY_SIZE
  return {
    ...map,
    rules: map.rules.map((rule) => rule && { ...rule, minSize, maxSize: Math.max(maxSize, rule.maxSize) }),
  }
}

// The default pool sizes by rule mode. An indep rule is for erasure-coded pools, which need more OSDs per PG, and so more CRUSH tries.
const DEFAULT_SIZES = { firstn: [1, 10], indep: [3, 20] } as const
export const INDEP_SIZE_MIN = DEFAULT_SIZES.indep[0]
const INDEP_TRIES = [
  { op: RULE_OP.set_chooseleaf_tries, arg1: 5, arg2: 0 },
  { op: RULE_OP.set_choose_tries, arg1: 100, arg2: 0 },
] as const

/** Adds a rule that chooses one OSD in each of `rule.count` failure domains under `rule.root`; returns the rule's id. */
export const addSimpleRule = (draft: CrushDraft, rule: SimpleRule): number =>
  addRule(draft, rule.name, (id) => buildSimpleRule(rule, id))

/** The maximum number of rules in a map. Source: ceph src/crush/crush.h CRUSH_MAX_RULES. */
const RULES_MAX = 256

/** Whether the map can hold one more rule. */
export const hasRoomForRule = ({ rules }: CrushDraft): boolean =>
  rules.length < RULES_MAX || rules.some((rule) => rule === undefined)

const addRule = (draft: CrushDraft, name: string, createRule: (id: number) => CrushRule): number => {
  const freeSlot = draft.rules.findIndex((other) => other === undefined)
  const id = freeSlot < 0 ? draft.rules.length : freeSlot
  draft.rules[id] = createRule(id)
  draft.ruleNames.set(id, name)
  return id
}

interface MultiStepRule {
  readonly name: string
  /** Id of the bucket to begin at. */
  readonly root: number
  readonly poolType: number
  readonly sizes: RuleSizes
  readonly choose: readonly { readonly isLeaf: boolean; readonly count: number; readonly type: number }[]
}

/** Adds an indep rule that chooses in several steps; returns the rule's id. */
export const addMultiStepRule = (draft: CrushDraft, rule: MultiStepRule): number =>
  addRule(draft, rule.name, (ruleset) => ({
    ruleset,
    type: rule.poolType,
    minSize: rule.sizes[0],
    maxSize: rule.sizes[1],
    steps: [
      ...INDEP_TRIES,
      { op: RULE_OP.take, arg1: rule.root, arg2: 0 },
      ...rule.choose.map(({ isLeaf, count, type }) => ({
        op: isLeaf ? RULE_OP.chooseleaf_indep : RULE_OP.choose_indep,
        arg1: count,
        arg2: type,
      })),
      { op: RULE_OP.emit, arg1: 0, arg2: 0 },
    ],
  }))

interface MsrRule {
  readonly name: string
  readonly root: number
  readonly failureDomain: number
  readonly domains: number
  readonly devicesPerDomain: number
}

/** Adds a rule for an erasure-coded pool that chooses several devices in each failure domain; returns the rule's id. */
export const addMsrRule = (draft: CrushDraft, rule: MsrRule): number =>
  addRule(draft, rule.name, (ruleset) => ({
    ruleset,
    type: MSR_RULE_TYPE.indep,
    minSize: ANY_SIZE[0],
    maxSize: ANY_SIZE[1],
    steps: [
      { op: RULE_OP.take, arg1: rule.root, arg2: 0 },
      { op: RULE_OP.choose_msr, arg1: rule.domains, arg2: rule.failureDomain },
      { op: RULE_OP.choose_msr, arg1: rule.devicesPerDomain, arg2: 0 },
      { op: RULE_OP.emit, arg1: 0, arg2: 0 },
    ],
  }))

const buildSimpleRule = (
  { root, failureDomain, mode, poolType, ...rule }: SimpleRule,
  id: number,
): CrushRule => {
  const [minSize, maxSize] = rule.sizes ?? DEFAULT_SIZES[mode]
  const choose =
    failureDomain === 0
      ? { firstn: RULE_OP.choose_firstn, indep: RULE_OP.choose_indep }
      : { firstn: RULE_OP.chooseleaf_firstn, indep: RULE_OP.chooseleaf_indep }
  return {
    ruleset: id,
    type: poolType,
    minSize,
    maxSize,
    steps: [
      ...(mode === 'indep' ? INDEP_TRIES : []),
      { op: RULE_OP.take, arg1: root, arg2: 0 },
      { op: choose[mode], arg1: rule.count ?? 0, arg2: failureDomain },
      { op: RULE_OP.emit, arg1: 0, arg2: 0 },
    ],
  }
}
