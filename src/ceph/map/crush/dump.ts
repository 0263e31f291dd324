/** A CRUSH map in JSON. Source: ceph src/crush/CrushWrapper.cc CrushWrapper::dump and what it calls. */
import { type Json, jsonFloat, type JsonRecord } from '#base/json.ts'
import { byBigint, byNumber, sortedEntries } from '#base/ordered.ts'
import { mapItems, type Work } from '#base/work.ts'
import { SINCE } from '../release-rule.ts'
import {
  type ChooseArg,
  type CrushBucket,
  type CrushMap,
  type CrushRule,
  itemWeight,
  RULE_OP,
  WEIGHT_ONE,
} from './crush-map.ts'
import { crushRequirement, minRequiredVersion, tunablesProfile } from './requirement.ts'
import { classOfItem } from './tree.ts'

/** The JSON of the map. Here and in the functions below, `release` is the cluster's release, which determines the fields. */
export function* crushMapJson(map: CrushMap, release: number): Work<JsonRecord> {
  return {
    devices: Array.from({ length: map.maxDevices }, (_, id) => ({
      id,
      name: map.itemNames.get(id) ?? `device${id}`,
      class: classOfItem(map, id),
    })),
    types: typesJson(map),
    buckets: yield* mapItems(
      map.buckets.filter((bucket) => bucket !== undefined),
      (bucket) => bucketJson(map, bucket),
    ),
    rules: crushRulesJson(map, release),
    tunables: crushTunablesJson(map, release),
    choose_args: chooseArgsJson(map),
  }
}

const typesJson = (map: CrushMap): readonly Json[] => [
  ...(map.typeNames.has(0) || map.typeNames.size === 0 ? [] : [{ type_id: 0, name: 'device' }]),
  ...sortedEntries(map.typeNames, byNumber).map(([id, name]) => ({ type_id: id, name })),
]

const RJENKINS1 = 0

const bucketJson = (map: CrushMap, bucket: CrushBucket): JsonRecord => ({
  id: bucket.id,
  name: map.itemNames.get(bucket.id),
  type_id: bucket.type,
  type_name: map.typeNames.get(bucket.type),
  weight: bucket.weight,
  alg: bucket.alg,
  hash: bucket.hash === RJENKINS1 ? 'rjenkins1' : 'unknown',
  items: bucket.items.map((id, pos) => ({ id, weight: itemWeight(bucket, pos), pos })),
})

/** All rules, by id. */
export const crushRulesJson = (map: CrushMap, release: number): readonly Json[] =>
  map.rules.flatMap((rule, id) => (rule === undefined ? [] : [crushRuleJson(map, id, rule, release)]))

export const crushRuleJson = (map: CrushMap, id: number, rule: CrushRule, release: number): JsonRecord => ({
  rule_id: id,
  rule_name: map.ruleNames.get(id),
  ...(release < SINCE.rulesForAnySize ? { ruleset: rule.ruleset } : {}),
  type: rule.type,
  ...(release < SINCE.rulesForAnySize ? { min_size: rule.minSize, max_size: rule.maxSize } : {}),
  steps: rule.steps.map((step) => stepJson(map, step)),
})

const stepJson = (map: CrushMap, { op, arg1, arg2 }: CrushRule['steps'][number]): JsonRecord => {
  const chooseStepJson = (name: string): JsonRecord => ({
    op: name,
    num: arg1,
    type: map.typeNames.get(arg2) ?? '',
  })
  switch (op) {
    case RULE_OP.noop:
      return { op: 'noop' }
    case RULE_OP.take:
      return { op: 'take', item: arg1, item_name: map.itemNames.get(arg1) ?? '' }
    case RULE_OP.emit:
      return { op: 'emit' }
    case RULE_OP.choose_firstn:
      return chooseStepJson('choose_firstn')
    case RULE_OP.choose_indep:
      return chooseStepJson('choose_indep')
    case RULE_OP.chooseleaf_firstn:
      return chooseStepJson('chooseleaf_firstn')
    case RULE_OP.chooseleaf_indep:
      return chooseStepJson('chooseleaf_indep')
    case RULE_OP.set_choose_tries:
      return { op: 'set_choose_tries', num: arg1 }
    case RULE_OP.set_chooseleaf_tries:
      return { op: 'set_chooseleaf_tries', num: arg1 }
    case RULE_OP.set_msr_descents:
      return { op: 'set_msr_descents', num: arg1 }
    case RULE_OP.set_msr_collision_tries:
      return { op: 'set_msr_collision_tries', num: arg1 }
    case RULE_OP.choose_msr:
      return chooseStepJson('choosemsr')
    default:
      return { opcode: op, arg1, arg2 }
  }
}

export const crushTunablesJson = (map: CrushMap, release: number): JsonRecord => {
  const supportsMsr = release >= SINCE.msrRules
  const { tunables } = map
  const requirement = crushRequirement(map)
  const profile = tunablesProfile(tunables)
  return {
    choose_local_tries: tunables.chooseLocalTries,
    choose_local_fallback_tries: tunables.chooseLocalFallbackTries,
    choose_total_tries: tunables.chooseTotalTries,
    chooseleaf_descend_once: tunables.chooseleafDescendOnce,
    chooseleaf_vary_r: tunables.chooseleafVaryR,
    chooseleaf_stable: tunables.chooseleafStable,
    ...(supportsMsr
      ? { msr_descents: tunables.msrDescents, msr_collision_tries: tunables.msrCollisionTries }
      : {}),
    straw_calc_version: tunables.strawCalcVersion,
    allowed_bucket_algs: tunables.allowedBucketAlgs,
    profile,
    optimal_tunables: Number(profile === 'jewel'),
    legacy_tunables: Number(profile === 'argonaut'),
    minimum_required_version: minRequiredVersion(map),
    require_feature_tunables: Number(requirement.tunables),
    require_feature_tunables2: Number(requirement.tunables2),
    has_v2_rules: Number(requirement.v2Rules),
    require_feature_tunables3: Number(requirement.tunables3),
    has_v3_rules: Number(requirement.v3Rules),
    has_v4_buckets: Number(requirement.straw2Buckets),
    require_feature_tunables5: Number(requirement.tunables5),
    has_v5_rules: Number(requirement.v5Rules),
    ...(supportsMsr ? { has_msr_rules: Number(requirement.msrRules) } : {}),
  }
}

/** The JSON of `choose_args`: the weight sets and ids that override those of the buckets, by pool id. */
export const chooseArgsJson = (map: CrushMap): Json =>
  new Map(
    sortedEntries(map.chooseArgs, byBigint).map(([id, args]) => [
      id.toString(),
      sortedEntries(args, byNumber).flatMap(([index, arg]) => chooseArgJson(index, arg)),
    ]),
  )

const chooseArgJson = (index: number, { weightSet, ids }: ChooseArg): readonly Json[] =>
  weightSet.length === 0 && ids.length === 0
    ? []
    : [
        {
          bucket_id: -1 - index,
          weight_set:
            weightSet.length === 0
              ? undefined
              : weightSet.map((row) => row.map((weight) => jsonFloat(Math.fround(weight / WEIGHT_ONE)))),
          ids: ids.length === 0 ? undefined : ids,
        },
      ]
