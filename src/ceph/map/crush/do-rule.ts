/** Applies a CRUSH rule to an input, which gives the devices that a PG is mapped to. Source: ceph src/crush/mapper.c crush_do_rule. */
import { append } from '#base/append.ts'
import { type ChooseContext, chooseFirstn, chooseIndep } from './choose.ts'
import {
  bucketOf,
  type ChooseArg,
  type CrushMap,
  type CrushRuleStep,
  DEFAULT_CHOOSE_ARGS,
  isMsrRule,
  poolTypeOfRule,
  RULE_OP,
} from './crush-map.ts'
import { runMsrRule } from './msr-rule.ts'

/** The weight set of pool `pool`: the pool's own set, or else the default set. Undefined means that the buckets' weights apply. */
export const chooseArgsOf = (map: CrushMap, pool: bigint): ReadonlyMap<number, ChooseArg> | undefined =>
  map.chooseArgs.get(pool) ?? map.chooseArgs.get(DEFAULT_CHOOSE_ARGS)

/** Id of the rule for pools with this ruleset, type and size; undefined when none matches. Source: crush_find_rule. */
export const findRule = (map: CrushMap, ruleset: number, type: number, size: number): number | undefined => {
  const id = map.rules.findIndex(
    (rule) =>
      rule?.ruleset === ruleset &&
      poolTypeOfRule(rule) === type &&
      rule.minSize <= size &&
      size <= rule.maxSize,
  )
  return id < 0 ? undefined : id
}

// The parameters that the set_* steps of a rule can change.
interface RuleSettings {
  readonly chooseTries: number
  /** The value of set_chooseleaf_tries; 0 for the default, which depends on the step and the tunables. */
  readonly leafTries: number
  readonly localRetries: number
  readonly localFallbackRetries: number
  readonly varyR: number
  readonly stable: number
}

const CHOOSE_OPS: ReadonlySet<number> = new Set([
  RULE_OP.choose_firstn,
  RULE_OP.choose_indep,
  RULE_OP.chooseleaf_firstn,
  RULE_OP.chooseleaf_indep,
])

/**
 * Returns up to `resultMax` devices that rule `ruleId` chooses for input `x`.
 *
 * Result: the result of a firstn rule has no holes; for indep rules a hole is CRUSH_ITEM_NONE. `weights` are the devices'
 *        16.16 in/out weights, by id.
 */
export const doRule = (
  map: CrushMap,
  ruleId: number,
  x: number,
  resultMax: number,
  weights: readonly number[],
  chooseArgs?: ReadonlyMap<number, ChooseArg>,
): readonly number[] => runRule({ map, x, weights, chooseArgs, workBudget: undefined }, ruleId, resultMax)

type MappingInput = Pick<ChooseContext, 'map' | 'x' | 'weights' | 'chooseArgs' | 'workBudget' | 'observer'>

/** Like `doRule`, but aborts the mapping when the work limit `input.workBudget` is used up. */
export const runRule = (input: MappingInput, ruleId: number, resultMax: number): readonly number[] => {
  const { map } = input
  const { tunables } = map
  let settings: RuleSettings = {
    // `choose_total_tries` counts only the retries, so the first try is added.
    chooseTries: tunables.chooseTotalTries + 1,
    leafTries: 0,
    localRetries: tunables.chooseLocalTries,
    localFallbackRetries: tunables.chooseLocalFallbackTries,
    varyR: tunables.chooseleafVaryR,
    stable: tunables.chooseleafStable,
  }
  const rule = map.rules[ruleId]
  if (rule !== undefined && isMsrRule(rule))
    return runMsrRule({ ...input, ...settings, stable: settings.stable !== 0 }, rule, resultMax)
  const result: number[] = []
  let workingSet: readonly number[] = []
  for (const step of rule?.steps ?? []) {
    if (step.op === RULE_OP.take) workingSet = isItem(map, step.arg1) ? [step.arg1] : workingSet
    else if (step.op === RULE_OP.emit) {
      append(result, workingSet.slice(0, resultMax - result.length))
      workingSet = []
    } else if (!CHOOSE_OPS.has(step.op)) settings = applySetting(settings, step)
    else if (workingSet.length > 0) workingSet = chooseStep(input, settings, step, workingSet, resultMax)
  }
  return result
}

const isItem = (map: CrushMap, item: number): boolean =>
  item >= 0 ? item < map.maxDevices : bucketOf(map, item) !== undefined

const applySetting = (settings: RuleSettings, { op, arg1 }: CrushRuleStep): RuleSettings => {
  switch (op) {
    case RULE_OP.set_choose_tries:
      return arg1 > 0 ? { ...settings, chooseTries: arg1 } : settings
    case RULE_OP.set_chooseleaf_tries:
      return arg1 > 0 ? { ...settings, leafTries: arg1 } : settings
    case RULE_OP.set_choose_local_tries:
      return arg1 >= 0 ? { ...settings, localRetries: arg1 } : settings
    case RULE_OP.set_choose_local_fallback_tries:
      return arg1 >= 0 ? { ...settings, localFallbackRetries: arg1 } : settings
    case RULE_OP.set_chooseleaf_vary_r:
      return arg1 >= 0 ? { ...settings, varyR: arg1 } : settings
    case RULE_OP.set_chooseleaf_stable:
      return arg1 >= 0 ? { ...settings, stable: arg1 } : settings
    default:
      return settings
  }
}

// Chooses below every item of the working set; the results together are the next working set. This function runs for every
// placement, so objects are written out field by field: an object spread would take a third of the total time.
const chooseStep = (
  { map, x, weights, chooseArgs, workBudget, observer }: MappingInput,
  settings: RuleSettings,
  step: CrushRuleStep,
  workingSet: readonly number[],
  resultMax: number,
): readonly number[] => {
  const { localRetries, localFallbackRetries, varyR } = settings
  const numrep = step.arg1 > 0 ? step.arg1 : step.arg1 + resultMax
  const isChooseleaf = step.op === RULE_OP.chooseleaf_firstn || step.op === RULE_OP.chooseleaf_indep
  const firstn = step.op === RULE_OP.choose_firstn || step.op === RULE_OP.chooseleaf_firstn
  const stable = settings.stable !== 0
  const context: ChooseContext = {
    map,
    x,
    weights,
    chooseArgs,
    workBudget,
    observer,
    localRetries,
    localFallbackRetries,
    varyR,
    stable,
  }
  const defaultLeafTries = firstn && map.tunables.chooseleafDescendOnce === 0 ? settings.chooseTries : 1
  const recurseTries = settings.leafTries > 0 ? settings.leafTries : defaultLeafTries
  const next: number[] = []
  for (const id of workingSet) {
    const bucket = bucketOf(map, id)
    if (numrep <= 0 || bucket === undefined) continue
    const out: number[] = []
    const leaves: number[] | undefined = isChooseleaf ? [] : undefined
    const tries = settings.chooseTries
    const call = { bucket, numrep, type: step.arg2, out, leaves, tries, recurseTries, parentR: 0 }
    const freeSlots = resultMax - next.length
    const count = firstn ? chooseFirstn(context, call, 0, freeSlots) : Math.min(numrep, freeSlots)
    if (!firstn) chooseIndep(context, call, 0, count)
    append(next, (leaves ?? out).slice(0, count))
  }
  return next
}
