/**
 * Multi-step retry (MSR) rules, which exist since release 19. They choose several devices in each of several failure
 * domains, and replace devices that are out, if necessary from another domain.
 *
 * Such a rule consists of a few settings, then blocks of take, choosemsr steps and emit. The first step of a block divides
 * the block's result positions into one range per domain; each following step divides these ranges further, down to single
 * devices. Each pass visits all positions that are still empty; when the chosen device is out, the position stays empty until the
 * next pass. A chosen item is reserved for its range: the other ranges of that step must choose other items.
 *
 * Source: ceph src/crush/mapper.c crush_msr_do_rule, crush_msr_choose.
 */
import { chooseArgOf, type ChooseContext, isOut, exceedsWorkBudget } from './choose.ts'
import { chooseFromBucket } from './choose-bucket.ts'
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

const SETTING_OPS: readonly number[] = [RULE_OP.set_msr_descents, RULE_OP.set_msr_collision_tries]

/** Splits the steps into blocks; undefined unless they are a sequence of take, choosemsr steps and emit. */
const parseBlocks = (steps: readonly CrushRuleStep[]): readonly Block[] | undefined => {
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

/** The working state for filling the result positions of one block. */
interface BlockState {
  readonly context: ChooseContext
  readonly steps: readonly CrushRuleStep[]
  readonly resultMax: number
  readonly collisionTries: number
  /** For each step, the item chosen for each result position. */
  readonly taken: readonly number[][]
  readonly emit: (position: number, device: number) => void
}

/** The result positions [start, end). There are `width` of them, or fewer at the end of the result. */
interface PositionRange {
  readonly start: number
  readonly end: number
  readonly width: number
}

/** One of the subranges into which a step divides the range `whole`. */
interface Subrange extends PositionRange {
  readonly index: number
  readonly whole: PositionRange
}

const countOf = ({ arg1 }: CrushRuleStep, resultMax: number): number => (arg1 > 0 ? arg1 : resultMax)

/** Like `runRule`, for an MSR rule. */
export const runMsrRule = (context: ChooseContext, rule: CrushRule, resultMax: number): readonly number[] => {
  const { map } = context
  const firstBlockStep = rule.steps.findIndex(({ op }) => !SETTING_OPS.includes(op))
  const blocks = parseBlocks(firstBlockStep < 0 ? [] : rule.steps.slice(firstBlockStep))
  if (blocks === undefined) return []
  const settingOf = (op: number, defaultValue: number): number =>
    rule.steps.slice(0, firstBlockStep).findLast((step) => step.op === op)?.arg1 ?? defaultValue
  const descents = settingOf(RULE_OP.set_msr_descents, map.tunables.msrDescents)
  const collisionTries = settingOf(RULE_OP.set_msr_collision_tries, map.tunables.msrCollisionTries)
  const isFirstn = rule.type === MSR_RULE_TYPE.firstn
  const result = Array.from({ length: resultMax }, () => CRUSH_ITEM_NONE)
  let placedCount = 0
  const emit = (position: number, device: number): void => {
    result[isFirstn ? placedCount : position] = device
    placedCount++
  }
  let start = 0
  for (const { root, steps } of blocks) {
    const width = steps.reduce((product, step) => product * countOf(step, resultMax), 1)
    const end = Math.min(start + width, resultMax)
    const bucket = bucketOf(map, root)
    const taken = steps.map(() => Array.from({ length: resultMax }, () => CRUSH_ITEM_UNDEF))
    const state: BlockState = { context, steps, resultMax, collisionTries, taken, emit }
    const targetCount = placedCount + end - start
    if (root >= 0 && steps.length === 0 && placedCount < targetCount) emit(start, root)
    for (let pass = 0; bucket !== undefined && pass < descents && placedCount < targetCount; pass++) {
      if (exceedsWorkBudget(context)) break
      fillRange(state, bucket, 0, { start, end, width }, pass)
    }
    start = end
  }
  return isFirstn ? result.slice(0, placedCount) : result
}

/**
 * Fills as many positions of a range as possible with devices below `bucket`, using the steps from `depth` on. Returns the number of
 * filled positions.
 */
const fillRange = (
  state: BlockState,
  bucket: CrushBucket,
  depth: number,
  range: PositionRange,
  pass: number,
): number => {
  const step = state.steps[depth]
  const chosenItems = state.taken[depth]
  const leaves = state.taken.at(-1)
  if (step === undefined || chosenItems === undefined || leaves === undefined) return 0
  const width = range.width / countOf(step, state.resultMax)
  const unusedPositions: number[] = []
  let filledCount = 0
  for (let start = range.start, index = 0; start < range.end; start += width, index++) {
    const subrange: Subrange = { start, end: Math.min(start + width, range.end), width, index, whole: range }
    if (!leaves.slice(start, subrange.end).includes(CRUSH_ITEM_UNDEF)) continue
    const item = pickItem(state, bucket, step.arg2, chosenItems, subrange, pass)
    if (item === undefined) continue
    if (step.arg2 === 0) {
      const isLast = width === 1 && depth + 1 === state.steps.length
      if (!isLast || isOut(state.context, item)) continue
      chosenItems[start] = item
      state.emit(start, item)
      filledCount++
      continue
    }
    const childBucket = bucketOf(state.context.map, item)
    if (childBucket === undefined || depth + 1 === state.steps.length) continue
    const filledBelow = fillRange(state, childBucket, depth + 1, subrange, pass)
    filledCount += filledBelow
    if (chosenItems.slice(start, subrange.end).includes(item)) continue
    const position = chosenItems.indexOf(CRUSH_ITEM_UNDEF, start)
    chosenItems[position] = item
    if (filledBelow === 0) unusedPositions.push(position)
  }
  // Release the items that yielded no device. They were reserved until now so that no other subrange chose them, which minimizes the
  // data movement when an OSD is marked out.
  for (const position of unusedPositions) chosenItems[position] = CRUSH_ITEM_UNDEF
  return filledCount
}

/** Picks an item of `type` that no other subrange of the same range has chosen. */
const pickItem = (
  state: BlockState,
  bucket: CrushBucket,
  type: number,
  chosenItems: readonly number[],
  { start, end, index, whole }: Subrange,
  pass: number,
): number | undefined => {
  for (let attempt = 0; attempt < state.collisionTries; attempt++) {
    const r = (((pass * state.resultMax + index) << 16) + attempt) >>> 0
    const item = descend(state.context, bucket, type, r, index)
    if (item === undefined) return undefined
    const position = chosenItems.indexOf(item, whole.start)
    if (position < 0 || position >= whole.end || (position >= start && position < end)) return item
  }
  return undefined
}

/** Descends from a bucket to an item of `type`, or to a device. */
const descend = (
  context: ChooseContext,
  startBucket: CrushBucket,
  type: number,
  r: number,
  index: number,
): number | undefined => {
  let bucket: CrushBucket | undefined = startBucket
  while (
    bucket !== undefined &&
    bucket.items.length > 0 &&
    !exceedsWorkBudget(context, bucket.items.length)
  ) {
    const item = chooseFromBucket(bucket, context.x, r, chooseArgOf(context, bucket), index)
    if (item >= 0) return item
    bucket = bucketOf(context.map, item)
    if (bucket?.type === type) return item
  }
  return undefined
}
