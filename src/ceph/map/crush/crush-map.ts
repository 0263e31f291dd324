/**
 * The CRUSH map as a value: a forest of weighted buckets over devices, and the rules that choose from it.
 * Buckets have negative ids (index = -1 - id), devices have ids from 0. Weights are 16.16 fixed point.
 * Source: ceph src/crush/crush.h, CrushWrapper.h.
 */

export const BUCKET_ALG = { uniform: 1, list: 2, tree: 3, straw: 4, straw2: 5 } as const
export type BucketAlg = keyof typeof BUCKET_ALG

export const RULE_OP = {
  noop: 0,
  take: 1,
  choose_firstn: 2,
  choose_indep: 3,
  emit: 4,
  chooseleaf_firstn: 6,
  chooseleaf_indep: 7,
  set_choose_tries: 8,
  set_chooseleaf_tries: 9,
  set_choose_local_tries: 10,
  set_choose_local_fallback_tries: 11,
  set_chooseleaf_vary_r: 12,
  set_chooseleaf_stable: 13,
  set_msr_descents: 14,
  set_msr_collision_tries: 15,
  choose_msr: 16,
} as const

/** 1.0 as a 16.16 weight. */
export const WEIGHT_ONE = 0x10000
/** No item: a hole in the result of an indep rule. */
export const CRUSH_ITEM_NONE = 0x7fffffff
/** Whether a position of a result has an OSD. */
export const isOsd = (osd: number | undefined): osd is number => osd !== undefined && osd !== CRUSH_ITEM_NONE
/** A position that an indep rule has not filled yet. */
export const CRUSH_ITEM_UNDEF = 0x7ffffffe
export const CRUSH_HASH_RJENKINS1 = 0

interface BucketBase {
  readonly id: number
  /** The bucket's type id, a key of `typeNames`; a device's type is 0. */
  readonly type: number
  /** CRUSH_HASH_RJENKINS1. */
  readonly hash: number
  readonly weight: number
  readonly items: readonly number[]
}

export type CrushBucket =
  | (BucketBase & { readonly alg: 'uniform'; readonly itemWeight: number })
  | (BucketBase & {
      readonly alg: 'list'
      readonly itemWeights: readonly number[]
      readonly sumWeights: readonly number[]
    })
  | (BucketBase & { readonly alg: 'tree'; readonly nodeWeights: readonly number[] })
  | (BucketBase & {
      readonly alg: 'straw'
      readonly itemWeights: readonly number[]
      readonly straws: readonly number[]
    })
  | (BucketBase & { readonly alg: 'straw2'; readonly itemWeights: readonly number[] })

export interface CrushRuleStep {
  /** One of RULE_OP. */
  readonly op: number
  readonly arg1: number
  readonly arg2: number
}

export interface CrushRule {
  /** A legacy field, which equals the rule's id since Luminous. */
  readonly ruleset: number
  /** Pool type: 1 replicated, 3 erasure; or one of MSR_RULE_TYPE. */
  readonly type: number
  readonly minSize: number
  readonly maxSize: number
  readonly steps: readonly CrushRuleStep[]
}

/** Types of multi-step retry (MSR) rules, for replicated and for erasure-coded pools; see msr-rule.ts. */
export const MSR_RULE_TYPE = { firstn: 4, indep: 5 } as const

export const isMsrRule = ({ type }: CrushRule): boolean =>
  type === MSR_RULE_TYPE.firstn || type === MSR_RULE_TYPE.indep

/** The type of the pools that a rule is for. */
export const poolTypeOfRule = ({ type }: CrushRule): number =>
  type === MSR_RULE_TYPE.firstn ? 1 : type === MSR_RULE_TYPE.indep ? 3 : type

export interface CrushTunables {
  readonly chooseLocalTries: number
  readonly chooseLocalFallbackTries: number
  readonly chooseTotalTries: number
  readonly chooseleafDescendOnce: number
  readonly chooseleafVaryR: number
  readonly strawCalcVersion: number
  /** Bit mask, 1 << BUCKET_ALG. */
  readonly allowedBucketAlgs: number
  readonly chooseleafStable: number
  /** For multi-step retry (MSR) rules, which exist since release 19. */
  readonly msrDescents: number
  readonly msrCollisionTries: number
}

/** Weights, and sometimes ids, that replace a straw2 bucket's own during mapping. */
export interface ChooseArg {
  /** One row of item weights for each position of the result; the last row also applies to all later positions. */
  readonly weightSet: readonly (readonly number[])[]
  readonly ids: readonly number[]
}

export interface CrushMap {
  /** One more than the greatest device id; includes devices that have a name but are in no bucket. */
  readonly maxDevices: number
  /** By index -1 - id. */
  readonly buckets: readonly (CrushBucket | undefined)[]
  /** By rule id. */
  readonly rules: readonly (CrushRule | undefined)[]
  readonly typeNames: ReadonlyMap<number, string>
  /** The names of buckets and devices, by id. */
  readonly itemNames: ReadonlyMap<number, string>
  readonly ruleNames: ReadonlyMap<number, string>
  readonly tunables: CrushTunables
  /** Item id → class id, for devices and shadow buckets. */
  readonly deviceClasses: ReadonlyMap<number, number>
  readonly classNames: ReadonlyMap<number, string>
  /** Bucket → class → the shadow bucket that holds only devices of that class. */
  readonly classBuckets: ReadonlyMap<number, ReadonlyMap<number, number>>
  /** Pool id, or DEFAULT_CHOOSE_ARGS → bucket index → weights. */
  readonly chooseArgs: ReadonlyMap<bigint, ReadonlyMap<number, ChooseArg>>
}

/** The choose_args key of the default (compat) weight set, which applies to pools that have no weight set of their own. */
export const DEFAULT_CHOOSE_ARGS = -1n

const TUNABLES_MSR = { msrDescents: 100, msrCollisionTries: 100 } as const

/** The tunables profile of Jewel and later, Ceph's default. */
export const TUNABLES_JEWEL: CrushTunables = {
  chooseLocalTries: 0,
  chooseLocalFallbackTries: 0,
  chooseTotalTries: 50,
  chooseleafDescendOnce: 1,
  chooseleafVaryR: 1,
  strawCalcVersion: 1,
  allowedBucketAlgs:
    (1 << BUCKET_ALG.uniform) | (1 << BUCKET_ALG.list) | (1 << BUCKET_ALG.straw) | (1 << BUCKET_ALG.straw2),
  chooseleafStable: 1,
  ...TUNABLES_MSR,
}

/** The tunables of a map that stores none. */
export const TUNABLES_LEGACY: CrushTunables = {
  chooseLocalTries: 2,
  chooseLocalFallbackTries: 5,
  chooseTotalTries: 19,
  chooseleafDescendOnce: 0,
  chooseleafVaryR: 0,
  strawCalcVersion: 0,
  allowedBucketAlgs: (1 << BUCKET_ALG.uniform) | (1 << BUCKET_ALG.list) | (1 << BUCKET_ALG.straw),
  chooseleafStable: 0,
  ...TUNABLES_MSR,
}

/** The bucket of a (negative) id. */
export const bucketOf = (map: CrushMap, id: number): CrushBucket | undefined => map.buckets[-1 - id]

/** Weight of the item at `position` of `bucket`. Source: ceph src/crush/crush.c crush_get_bucket_item_weight. */
export const itemWeight = (bucket: CrushBucket, position: number): number => {
  switch (bucket.alg) {
    case 'uniform':
      return bucket.itemWeight
    case 'tree':
      return bucket.nodeWeights[treeNode(position)] ?? 0
    case 'list':
    case 'straw':
    case 'straw2':
      return bucket.itemWeights[position] ?? 0
  }
}

/** Index of the leaf at `position` in the node array of a tree bucket. Source: ceph src/crush/crush.h crush_calc_tree_node. */
export const treeNode = (position: number): number => ((position + 1) << 1) - 1

/** One more than the greatest device in any bucket. Source: ceph src/crush/builder.c crush_finalize. */
export const maxDevicesOf = (buckets: CrushMap['buckets']): number => {
  let max = 0
  for (const bucket of buckets) for (const item of bucket?.items ?? []) if (item >= max) max = item + 1
  return max
}

/** The `maxDevices` of a map once it is decoded: devices that were removed no longer count. */
export const usedDevicesOf = ({ itemNames, buckets }: Pick<CrushMap, 'itemNames' | 'buckets'>): number =>
  [...itemNames.keys()].reduce((max, id) => Math.max(max, id + 1), maxDevicesOf(buckets))
