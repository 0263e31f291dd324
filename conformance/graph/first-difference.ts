/**
 * Explores the code along TLC's state graph, and describes where the two first differ, and a path to that.
 *
 * The search is breadth first, and continues from only the first state of the code that has a given text. The code may have state that the
 * text lacks, such as a table that an election has failed to reset. Seeded random walks follow, which merge no states.
 */
import { expectDefined } from '#base/assert.ts'
import { Random } from '#tools/harness/random.ts'
import { stepText, wrap } from '../tlc/steps.ts'
import { ABSENT, changesBetween, differingNames, finestFieldsOf } from './fields.ts'
import type { TextGraph } from './graph.ts'
import { placesOf, type Specification } from './places.ts'

/** The production handlers in a model of disks and network. */
export interface Code<World> {
  readonly initial: World
  readonly textOf: (world: World) => string
  readonly successors: (world: World) => readonly (readonly [{ readonly action: string }, World])[]
}

/** For each state, the state and the action by which it was first reached. */
type Predecessors = ReadonlyMap<string, readonly [text: string, action: string] | undefined>

type Edge = readonly [action: string, to: string]

type Step = readonly [action: string, before: string, after: string]

interface Path {
  readonly title: string
  readonly steps: readonly Step[]
}

type Move<World> = readonly [action: string, text: string, world: World]

const FIELDS_SHOWN_MAX = 5
const FRAMES_SHOWN_MAX = 4
/** The number of states that the walks visit in each model, and the length at which a walk ends. */
const WALKED_STATES = 1000
const WALK_STEPS_MAX = 200
/** Each run of CI has another one. */
const WALK_SEED = Number(process.env['WALK_SEED'] ?? 1)

const pathTo = (text: string, predecessors: Predecessors): Path => {
  const steps: Step[] = []
  for (let at = text, from = predecessors.get(at); from !== undefined; from = predecessors.get(at)) {
    steps.unshift([from[1], from[0], at])
    at = from[0]
  }
  return { title: 'The shortest path', steps }
}

const edgesOnlyIn = (edges: ReadonlySet<string>, others: ReadonlySet<string>): readonly Edge[] =>
  [...edges]
    .filter((edge) => !others.has(edge))
    .map((edge) => [edge.slice(0, edge.indexOf('\t')), edge.slice(edge.indexOf('\t') + 1)])

/** A line for each field in which two states differ. */
const fieldLines = (code: string, spec: string): readonly string[] => {
  const [ours, theirs] = [finestFieldsOf(code), finestFieldsOf(spec)]
  return differingNames(ours, theirs).map(
    (name) =>
      `  ${name} is ${ours.get(name) ?? ABSENT} in the code, and ${theirs.get(name) ?? ABSENT} in the specification`,
  )
}

interface Mismatch {
  readonly action: string
  readonly reason: readonly string[]
  /** The step that only one side takes, or both versions of it. */
  readonly sides: readonly (readonly [side: string, edge: Edge])[]
}

/** Of the steps that both sides take with different results, selects the two that are most alike: they are of the same monitor. */
const mismatchOf = (onlyCode: readonly Edge[], onlySpec: readonly Edge[]): Mismatch => {
  const [closest] = onlyCode
    .flatMap((code) =>
      onlySpec
        .filter(([action]) => action === code[0])
        .map((spec) => ({ code, spec, lines: fieldLines(code[1], spec[1]) })),
    )
    .sort((a, b) => a.lines.length - b.lines.length)
  const [code, spec] = closest === undefined ? [onlyCode[0], onlySpec[0]] : [closest.code, closest.spec]
  const sides = [
    ...(code ? [['the code', code] as const] : []),
    ...(spec ? [['the specification', spec] as const] : []),
  ]
  const [side, [action]] = expectDefined(sides[0], 'a step that differs')
  if (closest === undefined) return { action, sides, reason: [`Only ${side} has a step ${action}.`] }
  const hidden = closest.lines.length - FIELDS_SHOWN_MAX
  const shown = [...closest.lines.slice(0, FIELDS_SHOWN_MAX), ...(hidden > 0 ? [`  and ${hidden} more`] : [])]
  return { action, sides, reason: [`${action} has different results:`, ...shown] }
}

const pathLines = ({ title, steps }: Path): readonly string[] =>
  steps.length === 0
    ? []
    : [
        '',
        `${title}, which the code and the specification both take:`,
        ...steps.map(([action, before, after], at) =>
          stepText(at + 1, action, changesBetween(before, after)),
        ),
      ]

const mismatchText = (
  { action, reason, sides }: Mismatch,
  from: string,
  path: Path,
  module?: Specification,
): string =>
  [
    ...[...reason, ...(module === undefined ? [] : placesOf(module, action))].flatMap(wrap),
    ...pathLines(path),
    ...sides.flatMap(([side, [name, to]]) => [
      `Only ${side} can then take this step:`,
      stepText(path.steps.length + 1, name, changesBetween(from, to)),
    ]),
  ].join('\n')

/** The moves of the code from `world`, if they are those of the specification. Otherwise, the description of the difference. */
const agreedMoves = <World>(
  code: Code<World>,
  spec: TextGraph,
  [text, world]: readonly [string, World],
  path: () => Path,
  module?: Specification,
): readonly Move<World>[] | string => {
  let moves: readonly Move<World>[]
  try {
    moves = code.successors(world).map(([{ action }, next]) => [action, code.textOf(next), next])
  } catch (error) {
    const frames = error instanceof Error ? (error.stack?.match(/\bsrc\/(?!base\/)[\w/.-]+:\d+/g) ?? []) : []
    const reason = [
      `The code fails: ${String(error)}`,
      ...frames.slice(0, FRAMES_SHOWN_MAX).map((frame) => `  at ${frame}`),
    ]
    return [...reason.flatMap(wrap), ...pathLines(path())].join('\n')
  }
  const codeEdges = new Set(moves.map(([action, to]) => `${action}\t${to}`))
  const specEdges = expectDefined(spec.get(text), 'the end of an edge of the specification')
  if (codeEdges.size === specEdges.size && [...codeEdges].every((edge) => specEdges.has(edge))) return moves
  const mismatch = mismatchOf(edgesOnlyIn(codeEdges, specEdges), edgesOnlyIn(specEdges, codeEdges))
  return mismatchText(mismatch, text, path(), module)
}

/** Describes the first difference on random walks from the initial state, which must be one of `spec`; undefined when there is none. */
export const differenceOnWalks = <World>(
  code: Code<World>,
  spec: TextGraph,
  module?: Specification,
): string | undefined => {
  const random = new Random(WALK_SEED)
  const initial = [code.textOf(code.initial), code.initial] as const
  let [state, steps]: [readonly [string, World], readonly Step[]] = [initial, []]
  for (let count = 0; count < WALKED_STATES; count++) {
    const moves = agreedMoves(
      code,
      spec,
      state,
      () => ({ title: `A random walk (WALK_SEED=${WALK_SEED})`, steps }),
      module,
    )
    if (typeof moves === 'string') return moves
    if (moves.length === 0 || steps.length === WALK_STEPS_MAX) {
      ;[state, steps] = [initial, []]
      continue
    }
    // The action is drawn first, so that one with many targets, such as an election, does not use up the model's bounds at once.
    const [action, text, world] = random.pick(random.pick([...Map.groupBy(moves, ([name]) => name).values()]))
    ;[state, steps] = [
      [text, world],
      [...steps, [action, state[0], text]],
    ]
  }
  return undefined
}

/**
 * Describes the first difference; undefined when the code has exactly the states and edges of `spec`. With `module`, the description says
 * where the action is defined and implemented.
 */
export const firstDifference = <World>(
  code: Code<World>,
  spec: TextGraph,
  module?: Specification,
): string | undefined => {
  const initial = code.textOf(code.initial)
  if (!spec.has(initial))
    return [
      'The initial states differ:',
      ...fieldLines(initial, [...spec.keys()][0] ?? '').flatMap(wrap),
    ].join('\n')
  const predecessors = new Map<string, readonly [string, string] | undefined>([[initial, undefined]])
  // Breadth first: a Map is iterated in the order of insertion, also over entries that are added meanwhile.
  const frontier = new Map([[initial, code.initial]])
  for (const [text, world] of frontier) {
    frontier.delete(text)
    const moves = agreedMoves(code, spec, [text, world], () => pathTo(text, predecessors), module)
    if (typeof moves === 'string') return moves
    for (const [action, to, next] of moves) {
      if (predecessors.has(to)) continue
      predecessors.set(to, [text, action])
      frontier.set(to, next)
    }
  }
  return predecessors.size === spec.size
    ? differenceOnWalks(code, spec, module)
    : `The code has ${predecessors.size} states, and the specification ${spec.size}.`
}
