/**
 * Puts the steps and the effects of a monitor, which are in two files, into one order. An effect says how many steps precede it. Those of
 * earlier releases do not, and are placed as early as possible: after the step that has asked for them.
 */
import { beginsCommit, committedIn, writtenNumbers } from '#conformance/graph/paxos/lines.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import type { Entry } from '../entry.ts'
import { type Fields, fieldsOf } from '../tla.ts'
import type { EffectLine } from './read.ts'

const byProcess = <A>(lines: readonly A[], isFirst: (line: A) => boolean): A[][] => {
  const processes: A[][] = []
  for (const line of lines)
    if (isFirst(line) || processes.length === 0) processes.push([line])
    else processes.at(-1)?.push(line)
  return processes
}

const sendKey = (op: unknown, { epoch, pn = 0, lastCommitted = 0 }: Fields): string =>
  [String(op).toUpperCase(), ...[epoch, pn, lastCommitted].map(Number)].join()

const writeKeys = ({ action, after, out }: TraceLine): readonly string[] => {
  if (action === 'StoreDropped') return ['empties']
  if (action === 'StoreReplaced') return [JSON.stringify({ lastCommitted: committedIn(after) })]
  return out
    .filter(({ kind }) => kind === 'write')
    .map(({ epoch, keys }) => JSON.stringify(keys === undefined ? { epoch } : writtenNumbers(fieldsOf(keys))))
}

/** For each effect, the number of steps up to the one that has asked for it; 0 if there is none. */
const inferredCounts = (steps: readonly TraceLine[], effects: readonly EffectLine[]): readonly number[] => {
  const writes = steps.flatMap((step, at) => writeKeys(step).map((key) => ({ key, count: at + 1 }))).reverse()
  const others = new Map<string, number[]>()
  for (const [at, step] of steps.entries()) {
    const keys = step.out.filter((item) => 'to' in item).map((item) => sendKey(item['kind'], item))
    if (beginsCommit(step)) keys.push(String(committedIn(step.after)))
    for (const key of keys) others.set(key, [...(others.get(key) ?? []), at + 1])
  }
  return effects.map((line, at) => {
    const { action, op, version, numbers, empties } = line
    if (action === 'Send' || action === 'Commit')
      return others.get(action === 'Send' ? sendKey(op, line) : String(version))?.shift() ?? 0
    const isNext =
      action === 'Write' && writes.at(-1)?.key === (empties === true ? 'empties' : JSON.stringify(numbers))
    // The first step follows the line Start.
    return isNext ? (writes.pop()?.count ?? 0) : Math.min(at, 1)
  })
}

/** No effect follows more steps than a later one does. */
const recordedCounts = (effects: readonly EffectLine[]): readonly number[] => {
  let count = Infinity
  return effects
    .toReversed()
    .map(({ steps }) => (count = Math.min(count, Number(steps))))
    .reverse()
}

/** The files of a running monitor are copied one after the other, so either may end early in the last process. */
const ofProcess = (
  steps: readonly TraceLine[],
  effects: readonly EffectLine[],
  isLast: boolean,
): readonly Entry[] => {
  const counts =
    effects[0]?.['steps'] === undefined ? inferredCounts(steps, effects) : recordedCounts(effects)
  const entries: Entry[] = []
  let taken = 0
  for (const [at, effect] of effects.entries()) {
    const count = counts[at] ?? 0
    if (count > steps.length) break
    entries.push(...steps.slice(taken, count), effect)
    taken = Math.max(taken, count)
  }
  const next = steps[taken]
  if (isLast && taken > 0 && next !== undefined)
    entries.push({ node: next.node, action: 'Gap', ofEffects: true })
  return [...entries, ...steps.slice(taken)]
}

export const interleave = (steps: readonly TraceLine[], effects: readonly EffectLine[]): readonly Entry[] => {
  const recorded = byProcess(effects, ({ action }) => action === 'Start')
  const processes = byProcess(steps, ({ n }) => n === 0)
  // A process that is killed before its first step leaves only the line Start.
  let surplus = recorded.length - processes.filter(([first]) => first?.hasEffects === true).length
  const left = recorded.filter(({ length }) => length > 1 || surplus-- <= 0)
  return processes.flatMap((lines, at) =>
    ofProcess(
      lines,
      (lines[0]?.hasEffects === true ? left.shift() : undefined) ?? [],
      at === processes.length - 1,
    ),
  )
}
