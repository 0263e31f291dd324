/**
 * A matcher for the POSIX extended regular expressions that capabilities use.
 *
 * The expression is compiled to the steps of a nondeterministic automaton (NFA), and the matcher follows all paths through it at once,
 * byte by byte. There is no backtracking: for any expression, the work is linear in the length of the text.
 *
 * Limits:  an expression of more than STEPS_MAX bytes, or of more than STEPS_MAX steps after expanding its counted
 *          repetitions, matches nothing. A text does not match if its bytes times the steps exceed VISITS_MAX. That is
 *          64 KiB of text for an expression of 64 steps, and takes about 40 ms. Ceph has no limits; the names, addresses
 *          and capabilities that operators constrain are far shorter.
 * Differs (refuses): a `regex` constraint in a capability supports neither collating elements nor back-references.
 * Source:  ceph src/mon/MonCap.cc MonCapGrant::get_allowed, which matches bytes by std::regex::extended.
 */

export const STEPS_MAX = 2000
export const VISITS_MAX = 4 * 1024 * 1024

/**
 * One instruction of the automaton. Take consumes a byte whose entry in `bytes` is 1. Begin and End match at the start and the end of the
 * text. Go continues at every offset in `to`, relative to its own position.
 */
type Step =
  | { readonly _tag: 'Take'; readonly bytes: Uint8Array }
  | { readonly _tag: 'Begin' | 'End' }
  | { readonly _tag: 'Go'; readonly to: readonly number[] }

/** A compiled expression. It matches when execution reaches the position after its last step. */
type Steps = readonly Step[]

type Bounds = readonly [least: number, most: number]

/** Returns whether all of `text` matches `pattern`; an invalid pattern matches nothing. */
export const matchesPosixExtended = (pattern: string, text: string): boolean => {
  const bytes = Buffer.from(text)
  // Latin-1 maps each byte to one character.
  const steps = compile(Buffer.from(pattern).toString('latin1'))
  return steps !== undefined && steps.length * bytes.length <= VISITS_MAX && runAutomaton(steps, bytes)
}

const runAutomaton = (steps: Steps, text: Uint8Array): boolean => {
  // For each step, and for the place after the last step: the last position in the text at which it was reached.
  const reachedAtPosition = new Int32Array(steps.length + 1).fill(-1)
  let activeSteps = [0]
  for (let at = 0; at <= text.length && activeSteps.length > 0; at++) {
    const byte = text[at]
    const next: number[] = []
    for (let stepIndex = activeSteps.pop(); stepIndex !== undefined; stepIndex = activeSteps.pop()) {
      if (reachedAtPosition[stepIndex] === at) continue
      reachedAtPosition[stepIndex] = at
      const step = steps[stepIndex]
      if (step === undefined) continue
      if (step._tag === 'Go') for (const offset of step.to) activeSteps.push(stepIndex + offset)
      else if (step._tag !== 'Take') {
        if (at === (step._tag === 'Begin' ? 0 : text.length)) activeSteps.push(stepIndex + 1)
      } else if (byte !== undefined && step.bytes[byte] === 1) next.push(stepIndex + 1)
    }
    activeSteps = next
  }
  return reachedAtPosition[steps.length] === text.length
}

const goStep = (...to: readonly number[]): Step => ({ _tag: 'Go', to })

/** Returns a step that consumes one byte in `ranges`, which lists the first and last character of each range: 'AZaz' means [A-Za-z]. */
const takeStep = (ranges: string, negated = false): Step => {
  const bytes = new Uint8Array(256).fill(negated ? 1 : 0)
  for (let i = 0; i < ranges.length; i += 2)
    bytes.fill(negated ? 0 : 1, ranges.charCodeAt(i), ranges.charCodeAt(i + 1) + 1)
  return { _tag: 'Take', bytes }
}

const concatCopies = (count: number, steps: Steps): Steps => Array.from({ length: count }, () => steps).flat()

const repeat = (steps: Steps, [least, most]: Bounds): Steps | undefined => {
  const count = most === Infinity ? least : most
  // Each copy counts one extra step, because `steps` can be empty.
  if (most < least || count * (steps.length + 1) > STEPS_MAX) return undefined
  const optional = [goStep(1, steps.length + 1), ...steps]
  if (most !== Infinity) return [...concatCopies(least, steps), ...concatCopies(most - least, optional)]
  // The last copy jumps back to its beginning.
  return least === 0
    ? [goStep(1, steps.length + 2), ...steps, goStep(-steps.length, 1)]
    : [...concatCopies(least, steps), goStep(-steps.length, 1)]
}

const CLASSES: ReadonlyMap<string, string> = new Map([
  ['alpha', 'AZaz'],
  ['digit', '09'],
  ['alnum', '09AZaz'],
  ['upper', 'AZ'],
  ['lower', 'az'],
  ['space', '\t\r  '],
  ['blank', '\t\t  '],
  ['punct', '!/:@[`{~'],
  ['print', ' ~'],
  ['graph', '!~'],
  ['cntrl', '\x00\x1f\x7f\x7f'],
  ['xdigit', '09AFaf'],
])

const BRACKET_ITEM = /\[:([a-z]+):\]|([^])-(\[:[a-z]+:\]|[^])|[^]/g

// Compiles a bracket expression. Inside the brackets, a backslash and a leading or trailing dash are ordinary characters.
const compileBracket = (negation: string, items: string): Step | undefined => {
  const ranges = [...items.matchAll(BRACKET_ITEM)].map(
    ({ 0: item, 1: name, 2: first = item, 3: last = item, index }) => {
      if (name !== undefined) return CLASSES.get(name)
      if (first === '-' && index > 0 && index < items.length - 1) return undefined
      return last.length === 1 && first <= last ? first + last : undefined
    },
  )
  return ranges.includes(undefined) ? undefined : takeStep(ranges.join(''), negation !== '')
}

// A token is one of: a bracket expression, in which a leading ^ always negates and a leading ] is always an ordinary character;
// an escaped character; a repetition operator; any other character.
const TOKEN =
  /\[(\^|(?!\^))((?:\]|(?!\]))(?:\[:[a-z]+:\]|\[(?![.:=])|[^[\]])*)\]|\\([^])|([*+?])|\{(\d+)(?:(,)(\d*))?\}|[^]/gy

const BOUNDS: ReadonlyMap<string, Bounds> = new Map([
  ['*', [0, Infinity]],
  ['+', [1, Infinity]],
  ['?', [0, 1]],
])

const parseBounds = ([, , , , sign = '', least, comma, most]: RegExpExecArray): Bounds | undefined => {
  if (least === undefined) return BOUNDS.get(sign)
  if (comma === undefined) return [Number(least), Number(least)]
  return [Number(least), most === '' ? Infinity : Number(most)]
}

const compileAtom = ([char, negation = '', items, escaped]: RegExpExecArray): Step | undefined => {
  if (items !== undefined) return compileBracket(negation, items)
  if (escaped !== undefined) return takeStep(escaped + escaped)
  if (char === '^') return { _tag: 'Begin' }
  if (char === '$') return { _tag: 'End' }
  if (char === '.') return takeStep('\x00\xff')
  return '[{\\'.includes(char) ? undefined : takeStep(char + char)
}

/** The whole expression, or a part in parentheses: `sequence` is its last alternative, `before` the alternatives before it. */
interface Group {
  readonly before?: Steps
  readonly sequence: Steps[]
}

const compileGroup = ({ before, sequence }: Group): Steps => {
  const last = sequence.flat()
  return before === undefined
    ? last
    : [goStep(1, before.length + 2), ...before, goStep(last.length + 1), ...last]
}

/** Compiles `expression` to steps; returns undefined if it is invalid or too large. */
const compile = (expression: string): Steps | undefined => {
  if (expression.length > STEPS_MAX) return undefined
  const outerGroups: Group[] = []
  let group: Group = { sequence: [] }
  // Whether a repetition may follow: not at the beginning of an alternative, nor after an anchor.
  let repeatable = false
  // How many steps repetitions have added.
  let addedSteps = 0
  for (const token of expression.matchAll(TOKEN)) {
    const [char] = token
    const bounds = parseBounds(token)
    if (char === '(') {
      outerGroups.push(group)
      group = { sequence: [] }
    } else if (char === '|') {
      group = { before: compileGroup(group), sequence: [] }
    } else if (char === ')') {
      const inner = compileGroup(group)
      const parent = outerGroups.pop()
      if (parent === undefined) return undefined
      parent.sequence.push(inner)
      group = parent
    } else if (bounds !== undefined) {
      const operand = repeatable ? group.sequence.pop() : undefined
      const steps = operand && repeat(operand, bounds)
      if (operand === undefined || steps === undefined) return undefined
      addedSteps += steps.length - operand.length
      if (addedSteps > STEPS_MAX) return undefined
      group.sequence.push(steps)
    } else {
      const step = compileAtom(token)
      if (step === undefined) return undefined
      group.sequence.push([step])
    }
    repeatable = !'(|^$'.includes(char)
  }
  const steps = compileGroup(group)
  return outerGroups.length > 0 || steps.length > STEPS_MAX ? undefined : steps
}
