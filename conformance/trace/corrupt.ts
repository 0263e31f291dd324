/**
 * Creates corrupted copies of a trace, to test the checker: a checker that accepts them proves nothing.
 *
 * Lines are renumbered after the corruption, so that only the model can detect it.
 */
import { expectDefined } from '#base/assert.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import type { Random } from '#tools/harness/random.ts'

export type CorruptionKind = 'drop' | 'duplicate' | 'swap' | 'alter' | 'forge'

export interface Corruption {
  readonly kind: CorruptionKind
  readonly what: string
  /** The monitor whose lines were corrupted, and the index of the corrupted line. */
  readonly node: number
  readonly at: number
  readonly perNode: readonly (readonly TraceLine[])[]
}

type Lines = readonly TraceLine[]

const SPARED_LAST_LINES = 2

const jsonText = (value: unknown): string => JSON.stringify(value)

const renumber = (lines: Lines): Lines => {
  let n = -1
  return lines.map((line) => {
    n = line.n === 0 && line.action === 'Restart' ? 0 : n + 1
    return { ...line, n }
  })
}

/** Returns a different value, of the same type where possible. */
const alterValue = (value: unknown, random: Random): unknown => {
  if (typeof value === 'number')
    return random.below(2) === 0 ? value + 1 : Math.max(0, value - 1) || value + 2
  if (typeof value === 'boolean') return !value
  if (value === null) return random.below(3)
  if (Array.isArray(value)) return value.length > 0 ? value.slice(1) : [0]
  if (typeof value === 'string') return `${value}x`
  return null
}

const alterField = (line: TraceLine, random: Random): readonly [TraceLine, string] => {
  const parts = (['args', 'before', 'after'] as const).filter((part) => Object.keys(line[part]).length > 0)
  const outCount = line.out.length
  const choice = random.below(parts.length + (outCount > 0 ? 1 : 0))
  const part = parts[choice]
  if (part !== undefined) {
    const name = random.pick(Object.keys(line[part]))
    const value = alterValue(line[part][name], random)
    return [{ ...line, [part]: { ...line[part], [name]: value } }, `${part}.${name} = ${jsonText(value)}`]
  }
  const at = random.below(outCount)
  const item = expectDefined(line.out[at], 'an item that went out')
  const name = random.pick(Object.keys(item))
  const value = alterValue(item[name], random)
  const out = line.out.map((old, index) => (index === at ? { ...old, [name]: value } : old))
  return [{ ...line, out }, `out[${at}].${name} = ${jsonText(value)}`]
}

const forgeAsLeader = (line: TraceLine): TraceLine => ({
  ...line,
  after: { ...line.after, mode: 'leader', leader: line.after['rank'], quorum: [line.after['rank']] },
})

const describe = (line: TraceLine): string => `${line.node}#${line.n} ${line.action}`

/**
 * Whether the line has no effect, like an ignored message. A trace without such a line, or with it elsewhere, may still be valid.
 */
const isIgnoredMessage = ({ before, after, out }: TraceLine): boolean =>
  out.length === 0 && jsonText(before) === jsonText(after)

/** Whether two lines differ only in their line numbers, as when one candidate ignores both a proposal and its repetition. */
const isAlike = (line: TraceLine, other: TraceLine): boolean =>
  jsonText({ ...line, n: 0 }) === jsonText({ ...other, n: 0 })

/** Applies one corruption of the given kind at a random line; returns null if that kind does not apply to the chosen line. */
export const corrupt = (
  perNode: readonly Lines[],
  kind: CorruptionKind,
  machine: TraceLine['machine'],
  random: Random,
): Corruption | null => {
  // The last lines of a file are not corrupted: a trace without them is still valid.
  const positions = perNode.flatMap((lines, node) =>
    lines
      .slice(0, -SPARED_LAST_LINES)
      .flatMap((line, at) => (line.machine === machine ? [{ node, at }] : [])),
  )
  if (positions.length === 0) return null
  const { node, at } = random.pick(positions)
  const lines = expectDefined(perNode[node], 'the lines of a monitor')
  const line = expectDefined(lines[at], 'a line')
  const next = expectDefined(lines[at + 1], 'the line after it')
  const corruption = (what: string, changed: Lines): Corruption => ({
    kind,
    node,
    at,
    what: `${kind} ${describe(line)} ${what}`,
    perNode: perNode.map((old, index) => (index === node ? renumber(changed) : old)),
  })
  const withLineReplaced = (...middle: Lines): Lines => [
    ...lines.slice(0, at),
    ...middle,
    ...lines.slice(at + 1),
  ]
  switch (kind) {
    case 'drop':
      return isIgnoredMessage(line) ? null : corruption('', withLineReplaced())
    case 'duplicate':
      // A duplicated Restart is not a corruption, because a process may start twice in a row.
      return line.action === 'Restart' ? null : corruption('', withLineReplaced(line, line))
    case 'swap':
      return next.machine !== machine ||
        (isIgnoredMessage(line) && isIgnoredMessage(next)) ||
        isAlike(line, next)
        ? null
        : corruption(`with ${describe(next)}`, [...lines.slice(0, at), next, line, ...lines.slice(at + 2)])
    case 'alter': {
      const [changed, what] = alterField(line, random)
      return corruption(what, withLineReplaced(changed))
    }
    case 'forge':
      return line.after['mode'] === 'leader'
        ? null
        : corruption('as leader', withLineReplaced(forgeAsLeader(line)))
  }
}

export const CORRUPTION_KINDS: readonly CorruptionKind[] = ['drop', 'duplicate', 'swap', 'alter', 'forge']
