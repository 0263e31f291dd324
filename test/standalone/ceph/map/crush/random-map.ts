/** Random CRUSH maps of racks, hosts and devices, with rules of every kind of step. */
import {
  type BucketAlg,
  type ChooseArg,
  type CrushMap,
  type CrushRule,
  type CrushTunables,
  DEFAULT_CHOOSE_ARGS,
  RULE_OP,
  WEIGHT_ONE,
} from '#ceph/map/crush/crush-map.ts'
import { defaultCrushMap } from '#ceph/map/crush/default-map.ts'
import { CrushDraft } from '#ceph/map/crush/draft.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { Random } from '#tools/harness/random.ts'

const HOST = 1
const RACK = 3
const ROOT = 11

type Step = readonly [op: keyof typeof RULE_OP, arg1: number, arg2: number]

const STEPS: readonly (readonly Step[])[] = [
  [['chooseleaf_firstn', 0, HOST]],
  [
    ['choose_firstn', 2, RACK],
    ['chooseleaf_firstn', 2, HOST],
  ],
  [['choose_firstn', 0, 0]],
  [
    ['set_chooseleaf_tries', 5, 0],
    ['set_choose_tries', 100, 0],
    ['chooseleaf_indep', 0, HOST],
  ],
  [
    ['choose_indep', 2, RACK],
    ['choose_indep', 2, 0],
  ],
]

/** How many rules a map has: the first three are for replicated pools, the others for erasure-coded ones. */
export const RULE_COUNT = STEPS.length
export const ERASURE_RULE = 3

const ruleOf = (steps: readonly Step[], ruleset: number, root: number): CrushRule => ({
  ruleset,
  type: ruleset < ERASURE_RULE ? POOL_TYPE.replicated : POOL_TYPE.erasure,
  minSize: 1,
  maxSize: 10,
  steps: [
    { op: RULE_OP.take, arg1: root, arg2: 0 },
    ...steps.map(([op, arg1, arg2]) => ({ op: RULE_OP[op], arg1, arg2 })),
    { op: RULE_OP.emit, arg1: 0, arg2: 0 },
  ],
})

/** A map whose buckets are all of kind `alg`; with `hasWeightSets`, other weights and ids for all pools and for pool 2. */
export const randomCrushMap = (
  random: Random,
  alg: BucketAlg,
  tunables: CrushTunables,
  hasWeightSets = false,
): CrushMap => {
  const draft = new CrushDraft({ ...defaultCrushMap(), buckets: [], rules: [], tunables })
  draft.itemNames.clear()
  draft.ruleNames.clear()
  const weight = (): number => (random.chance(0.05) ? 0 : random.below(4 * WEIGHT_ONE) + 1)
  const bucketOf = (type: number, name: string, items: readonly number[]): number => {
    const id = draft.addBucket(type, [], alg)
    draft.itemNames.set(id, name)
    const common = weight()
    for (const item of items) {
      const own = item < 0 ? (draft.bucket(item)?.weight ?? 0) : weight()
      draft.addItem(id, item, alg === 'uniform' ? common : own)
    }
    return id
  }
  const several = (least: number, most: number): readonly number[] =>
    Array.from({ length: least + random.below(most - least + 1) }, (_, i) => i)
  const racks = several(3, 4).map((rack) =>
    bucketOf(
      RACK,
      `rack${rack}`,
      several(3, 4).map((host) => {
        const first = draft.maxDevices
        const devices = several(2, 4).map((i) => first + i)
        for (const device of devices) draft.itemNames.set(device, `osd.${device}`)
        draft.maxDevices += devices.length
        return bucketOf(HOST, `host${rack}-${host}`, devices)
      }),
    ),
  )
  const root = bucketOf(ROOT, 'default', racks)
  for (const [id, steps] of STEPS.entries()) {
    draft.rules.push(ruleOf(steps, id, root))
    draft.ruleNames.set(id, `rule${id}`)
  }
  if (hasWeightSets)
    for (const pool of [DEFAULT_CHOOSE_ARGS, 2n]) draft.chooseArgs.set(pool, randomArgs(random, draft))
  return draft.done()
}

const randomArgs = (random: Random, draft: CrushDraft): Map<number, ChooseArg> => {
  const positions = 1 + random.below(3)
  const args = new Map<number, ChooseArg>()
  for (const [index, bucket] of draft.buckets.entries()) {
    if (bucket === undefined || random.chance(0.2)) continue
    const row = (): readonly number[] => bucket.items.map(() => random.below(4 * WEIGHT_ONE))
    args.set(index, {
      weightSet: Array.from({ length: positions }, row),
      ids: random.chance(0.3) ? bucket.items.map((item) => item - 1000) : [],
    })
  }
  return args
}
