/**
 * Multi-step retry (MSR) rules, which exist since release 19. They choose several devices in each of several failure
 * domains, and replace devices that are out, if necessary from another domain.
 *
 * Such a rule consists of a few settings, then blocks of take, choosemsr steps and emit. The first step of a block divides
 * the block's result positions into one range per domain; each following step divides these ranges further, down to single
 * devices. Each pass visits all positions that are still empty; when the chosen device is out, the position stays empty until the
 * next pass. An item that is chosen for a range is reserved for it: the other ranges of that step must choose other items.
 *
 * Source: ceph src/crush/mapper.c crush_msr_do_rule, crush_msr_choose.
 */
import { chooseFromBucket } from './choose-bucket.ts'
import { argOf, type ChooseContext, isOut, isSpent } from './choose.ts'
import {
  bucketOf,
  CRUSH_ITEM_NONE,
  CRUSH_ITEM_UNDEF,
  type CrushBucket,
  type CrushRule,
  type CrushRuleStep,
  MSR_RULE_TYPE,
  RULE_OP,
} from './crush-map.ts'

interface Block {
  readonly root: number
  readonly steps: readonly CrushRuleStep[]
}

const SETTINGS: readonly number[] = [RULE_OP.set_msr_descents, RULE_OP.set_msr_collision_tries]

/** Splits the steps into blocks; undefined unless they are a sequence of take, choosemsr steps and emit. */
const blocksOf = (steps: readonly CrushRuleStep[]): readonly Block[] | undefined => {
  const blocks: Block[] = []
  for (let at = 0; at < steps.length;) {
    const take = steps[at]
    const end = steps.findIndex(({ op }, i) => i > at && op !== RULE_OP.choose_msr)
    if (take?.op !== RULE_OP.take || steps[end]?.op !== RULE_OP.emit) return undefined
    blocks.push({ root: take.arg1, steps: steps.slice(at + 1, end) })
    at = end + 1
  }
  return blocks
}

/** The state while one block is filled. */
interface Work {
  readonly context: ChooseContext
  readonly steps: readonly CrushRuleStep[]
  readonly resultMax: number
  readonly collisionTries: number
  /** For each step, the item chosen for each result position. */
  readonly taken: readonly number[][]
  readonly emit: (place: number, device: number) => void
}

/** The result positions [start, end). There are `width` of them, or fewer at the end of the result. */
interface Stretch {
  readonly start: number
  readonly end: number
  readonly width: number
}

/** One of the subranges into which a step divides the range `whole`. */
interface Part extends Stretch {
  readonly index: number
  readonly whole: Stretch
}

const countOf = ({ arg1 }: CrushRuleStep, resultMax: number): number => (arg1 > 0 ? arg1 : resultMax)

/** Like `runRule`, for an MSR rule. */
export const runMsrRule = (context: ChooseContext, rule: CrushRule, resultMax: number): readonly number[] => {
  const { map } = context
  const first = rule.steps.findIndex(({ op }) => !SETTINGS.includes(op))
  const blocks = blocksOf(first < 0 ? [] : rule.steps.slice(first))
  if (blocks === undefined) return []
  const setting = (op: number, otherwise: number): number =>
    rule.steps.slice(0, first).findLast((step) => step.op === op)?.arg1 ?? otherwise
  const descents = setting(RULE_OP.set_msr_descents, map.tunables.msrDescents)
  const collisionTries = setting(RULE_OP.set_msr_collision_tries, map.tunables.msrCollisionTries)
  const isFirstn = rule.type === MSR_RULE_TYPE.firstn
  const result = Array.from({ length: resultMax }, () => CRUSH_ITEM_NONE)
  let placed = 0
  const emit = (place: number, device: number): void => {
    result[isFirstn ? placed : place] = device
    placed++
  }
  let start = 0
  for (const { root, steps } of blocks) {
    const width = steps.reduce((product, step) => product * countOf(step, resultMax), 1)
    const end = Math.min(start + width, resultMax)
    const bucket = bucketOf(map, root)
    const taken = steps.map(() => Array.from({ length: resultMax }, () => CRUSH_ITEM_UNDEF))
    const work: Work = { context, steps, resultMax, collisionTries, taken, emit }
    const wanted = placed + end - start
    if (root >= 0 && steps.length === 0 && placed < wanted) emit(start, root)
    for (let pass = 0; bucket !== undefined && pass < descents && placed < wanted; pass++)
      fill(work, bucket, 0, { start, end, width }, pass)
    start = end
  }
  return isFirstn ? result.slice(0, placed) : result
}

/**
 * Fills as many positions of a range as possible with devices below `bucket`, using the steps from `depth` on. Returns the number of
 * filled positions.
 */
const fill = (work: Work, bucket: CrushBucket, depth: number, stretch: Stretch, pass: number): number => {
  const step = work.steps[depth]
  const taken = work.taken[depth]
  const leaves = work.taken.at(-1)
  if (step === undefined || taken === undefined || leaves === undefined) return 0
  const width = stretch.width / countOf(step, work.resultMax)
  const unused: number[] = []
  let filled = 0
  for (let start = stretch.start, index = 0; start < stretch.end; start += width, index++) {
    const part: Part = { start, end: Math.min(start + width, stretch.end), width, index, whole: stretch }
    if (!leaves.slice(start, part.end).includes(CRUSH_ITEM_UNDEF)) continue
    const item = pick(work, bucket, step.arg2, taken, part, pass)
    if (item === undefined) continue
    if (step.arg2 === 0) {
      const isLast = width === 1 && depth + 1 === work.steps.length
      if (!isLast || isOut(work.context, item)) continue
      taken[start] = item
      work.emit(start, item)
      filled++
      continue
    }
    const below = bucketOf(work.context.map, item)
    if (below === undefined || depth + 1 === work.steps.length) continue
    const here = fill(work, below, depth + 1, part, pass)
    filled += here
    if (taken.slice(start, part.end).includes(item)) continue
    const place = taken.indexOf(CRUSH_ITEM_UNDEF, start)
    taken[place] = item
    if (here === 0) unused.push(place)
  }
  // Release the items that yielded no device. They were reserved until now so that no other subrange chose them: an OSD that is out
  // then moves as little data as possible.
  for (const place of unused) taken[place] = CRUSH_ITEM_UNDEF
  return filled
}

/** Picks an item of `type` that no other subrange of the same range has chosen. */
const pick = (
  work: Work,
  bucket: CrushBucket,
  type: number,
  taken: readonly number[],
  { start, end, index, whole }: Part,
  pass: number,
): number | undefined => {
  for (let attempt = 0; attempt < work.collisionTries; attempt++) {
    const r = (((pass * work.resultMax + index) << 16) + attempt) >>> 0
    const item = descend(work.context, bucket, type, r, index)
    if (item === undefined) return undefined
    const place = taken.indexOf(item, whole.start)
    if (place < 0 || place >= whole.end || (place >= start && place < end)) return item
  }
  return undefined
}

/** Descends from a bucket to an item of `type`, or to a device. */
const descend = (
  context: ChooseContext,
  from: CrushBucket,
  type: number,
  r: number,
  index: number,
): number | undefined => {
  let bucket: CrushBucket | undefined = from
  while (bucket !== undefined && bucket.items.length > 0 && !isSpent(context, bucket.items.length)) {
    const item = chooseFromBucket(bucket, context.x, r, argOf(context, bucket), index)
    if (item >= 0) return item
    bucket = bucketOf(context.map, item)
    if (bucket?.type === type) return item
  }
  return undefined
}
