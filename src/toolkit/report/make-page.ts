/** Builds the data for the HTML report from the traces of a run. */
import { invariant, expectDefined } from '#base/assert.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { cephNames, findDefinitionIndex, parseDefinitions, type SpecText } from './definition.ts'
import { orderEvents } from './event-order.ts'
import { matchMessages, type Message, type LinePosition } from './match-messages.ts'
import type {
  Action,
  TransitionCoverage,
  CheckResult,
  Counterexample,
  EventColumns,
  Machine,
  MessageColumns,
  PageData,
} from './page-data.ts'
import { IN_TRANSIT, NO_TRACE } from './page-data.ts'
import type { Verdict } from './verdict.ts'

/** The input for a page. */
interface Recording {
  readonly title: string
  /** Names of the monitors, and their lines, in the same order. */
  readonly monitors: readonly string[]
  readonly perNode: readonly (readonly TraceLine[])[]
  /** Undefined when the trace has not been checked. */
  readonly verdict: Verdict | undefined
  /** All transitions of each statechart, as `mode -action-> mode`. */
  readonly transitions: Readonly<Record<Machine, ReadonlySet<string>>>
  readonly spec: SpecText
  /** The file and the line number of each line. */
  readonly originOf?: ((line: TraceLine) => string | undefined) | undefined
  /** For a counterexample of TLC, whose order of events and messages are known. */
  readonly counterexample?: Counterexample & {
    readonly events: readonly LinePosition[]
    readonly messages: readonly Message[]
  }
}

export interface Page {
  readonly data: PageData
  /** The trace lines of all monitors, in display order. */
  readonly lines: readonly TraceLine[]
  readonly originOf: Recording['originOf']
}

const LINES_PER_BLOCK = 500
const NONE = -1
const PROPOSAL_ACTIONS: ReadonlySet<string> = new Set(['Propose', 'HandleBegin'])

/** Interns strings: each distinct string gets an index, in order of first use. */
class StringTable {
  readonly items: string[] = []
  private readonly indexes = new Map<string, number>()

  indexOf(item: string): number {
    const old = this.indexes.get(item)
    if (old !== undefined) return old
    this.indexes.set(item, this.items.length)
    return this.items.push(item) - 1
  }
}

/**
 * Strips the role from `mode` if it is the same as in `before`: returns `refresh`, not `leader.refresh`, when the monitor was leader
 * already.
 */
const withoutUnchangedRole = (before: string, mode: string): string => {
  const [role = ''] = before.split('.')
  return mode.startsWith(`${role}.`) ? mode.slice(role.length + 1) : mode
}

/** Returns a short summary of what a line changed: mode, epoch, committed version. */
const changeSummaryOf = ({ machine, action, args, before, after }: TraceLine): string => {
  const describeChange = (name: string, text: (value: string) => string): readonly string[] => {
    const [was, is] = [String(before[name]), String(after[name])]
    return was === is || !(name in after) ? [] : [text(is)]
  }
  const proposed = Number(before['lastCommitted']) + 1
  return [
    ...(machine === 'paxos' && action === 'Restart' ? ['of Paxos only'] : []),
    ...(action === 'Lose' && 'from' in args
      ? [`${String(args['op'] ?? args['kind'])} from mon.${String(args['from'])}`]
      : []),
    ...(PROPOSAL_ACTIONS.has(action) && !Number.isNaN(proposed) ? [`for v${proposed}`] : []),
    ...describeChange('mode', (mode) => withoutUnchangedRole(String(before['mode']), mode)),
    ...describeChange('epoch', (epoch) => `epoch ${epoch}`),
    ...describeChange('lastCommitted', (version) => `v${version}`),
  ].join(', ')
}

/** The mode of a whole monitor: its Paxos mode while it is in a quorum, otherwise its election mode. */
const modeOf = (election: string, paxos: string): string =>
  paxos.startsWith(`${election}.`) ? paxos : election === '' ? paxos : election

/** If the trace does not go on after `line`, which leaves the monitor in the election `epoch`: the mode to show, and a remark. */
const endAfter = (
  line: TraceLine,
  next: TraceLine | undefined,
  epoch: number,
): readonly [mode: string, remark: string] | undefined => {
  if (next === undefined) return [NO_TRACE, 'then its trace ends']
  // A killed process leaves no last line; the first line of the next process shows that the previous process has exited.
  if (next.n === 0 && next.action === 'Restart') return ['down', 'then it stops']
  // Lines are not counted while tracing is off.
  const hasMissedElection =
    next.machine === 'election' && next.action === 'Checkpoint' && epoch < Number(next.before['epoch'])
  return next.n !== line.n + 1 || hasMissedElection ? [NO_TRACE, 'then its trace has a gap'] : undefined
}

const buildEventColumns = (
  events: readonly LinePosition[],
  { perNode, counterexample }: Recording,
): {
  readonly columns: EventColumns
  readonly actions: StringTable
  readonly modes: StringTable
  readonly notes: StringTable
} => {
  const [actions, modes, notes] = [new StringTable(), new StringTable(), new StringTable()]
  const last = perNode.map(() => ({ election: '', paxos: '', epoch: NaN }))
  const columns: Record<keyof EventColumns, number[]> = { monitor: [], action: [], mode: [], note: [] }
  for (const { monitor, at } of events) {
    const lines = expectDefined(perNode[monitor], 'the lines of a monitor')
    const line = expectDefined(lines[at], 'a line')
    const monitorModes = expectDefined(last[monitor], 'a monitor')
    if (line.n === 0) monitorModes.paxos = ''
    monitorModes[line.machine] = String(line.after['mode'])
    if (line.machine === 'election') monitorModes.epoch = Number(line.after['epoch'])
    const [end, remark = ''] =
      (counterexample ? undefined : endAfter(line, lines[at + 1], monitorModes.epoch)) ?? []
    const note = [changeSummaryOf(line), remark]
    columns.monitor.push(monitor)
    columns.action.push(actions.indexOf(`${line.machine} ${line.action}`))
    columns.mode.push(modes.indexOf(end ?? modeOf(monitorModes.election, monitorModes.paxos)))
    columns.note.push(notes.indexOf(note.filter((part) => part !== '').join(', ')))
  }
  return { columns, actions, modes, notes }
}

const buildMessageColumns = (
  messages: readonly Message[],
  numberOf: (place: LinePosition) => number,
): MessageColumns => {
  const numbered = messages
    .map(({ sent, received, from, to, isInTransit = false }) => ({
      sent: sent === undefined ? NONE : numberOf(sent),
      received: received !== undefined ? numberOf(received) : isInTransit ? IN_TRANSIT : NONE,
      from,
      to,
    }))
    .sort((a, b) => a.sent - b.sent)
  return {
    sent: numbered.map(({ sent }) => sent),
    received: numbered.map(({ received }) => received),
    from: numbered.map(({ from }) => from),
    to: numbered.map(({ to }) => to),
  }
}

const TRANSITION_PATTERN = /^(\S+) -(\w+)-> (\S+)$/

/** The transitions of the statecharts, with how often the trace has taken each. */
const transitionCoverageOf = (
  transitions: Recording['transitions'],
  lines: readonly TraceLine[],
): readonly TransitionCoverage[] => {
  const hitsByTransition = new Map<string, { count: number; readonly first: number }>()
  for (const [event, { machine, before, action, after }] of lines.entries()) {
    const name = `${machine} ${String(before['mode'])} -${action}-> ${String(after['mode'])}`
    const seen = hitsByTransition.get(name)
    if (seen === undefined) hitsByTransition.set(name, { count: 1, first: event })
    else seen.count++
  }
  return (['election', 'paxos'] as const).flatMap((machine) =>
    [...transitions[machine]].sort().map((text): TransitionCoverage => {
      const [, from = '', action = '', to = ''] = TRANSITION_PATTERN.exec(text) ?? []
      invariant(from !== '', `malformed transition: ${text}`)
      const { count, first } = hitsByTransition.get(`${machine} ${text}`) ?? { count: 0, first: NONE }
      return { machine, from, action, to, count, first }
    }),
  )
}

/**
 * Returns the results of the checks, with event numbers instead of line numbers. The caller must make sure that the trace has these lines:
 * see `verdictFits`.
 */
const toCheckResults = (
  { verdict, monitors }: Recording,
  numberOf: (place: LinePosition) => number,
): readonly CheckResult[] =>
  (verdict?.checks ?? []).map((check) => ({
    ...check,
    rejected: check.rejected
      .map(({ node, line, reason, successors }) => ({
        event: numberOf({ monitor: monitors.indexOf(node), at: line }),
        reason,
        successors,
      }))
      .sort((a, b) => a.event - b.event),
  }))

/** Whether a verdict applies to these traces. It does not if a trace has grown since the check. */
export const verdictFits = (
  { lines, checks }: Verdict,
  { monitors, perNode }: Pick<Recording, 'monitors' | 'perNode'>,
): boolean =>
  Object.keys(lines).length === monitors.length &&
  monitors.every((name, monitor) => lines[name] === perNode[monitor]?.length) &&
  checks.every(({ rejected }) => rejected.every(({ node, line }) => line >= 0 && line < (lines[node] ?? 0)))

/** Builds the page's data from the traces. Pre: `monitors` and `perNode` have the same length. */
export const buildPage = (recording: Recording): Page => {
  const { title, monitors, perNode, spec, originOf, counterexample } = recording
  invariant(monitors.length === perNode.length, 'a monitor without lines, or lines without a monitor')
  const messages = counterexample?.messages ?? matchMessages(perNode)
  const events = counterexample?.events ?? orderEvents(perNode, messages)
  const numbers = perNode.map((lines) => new Int32Array(lines.length))
  for (const [event, { monitor, at }] of events.entries())
    expectDefined(numbers[monitor], 'a monitor')[at] = event
  const numberOf = ({ monitor, at }: LinePosition): number =>
    expectDefined(numbers[monitor]?.[at], 'a line of the trace')

  const lines = events.map(({ monitor, at }) => expectDefined(perNode[monitor]?.[at], 'a line'))
  const { columns, actions, modes, notes } = buildEventColumns(events, recording)
  const definitions = [...spec.modules].flatMap(([module, text]) => parseDefinitions(module, text))
  const ceph = { election: cephNames(spec.names, 'election'), paxos: cephNames(spec.names, 'paxos') }
  return {
    lines,
    originOf,
    data: {
      title,
      counterexample: counterexample && {
        property: counterexample.property,
        definition: counterexample.definition,
        steps: counterexample.steps,
        firstModes: counterexample.firstModes,
      },
      monitors,
      actions: actions.items.map((text): Action => {
        const [first, name = ''] = text.split(' ')
        const machine = first === 'election' ? 'election' : 'paxos'
        const definition = findDefinitionIndex(definitions, machine, name)
        return { machine, name, definition, ceph: ceph[machine].get(name) ?? '' }
      }),
      modes: modes.items,
      notes: notes.items,
      events: columns,
      messages: buildMessageColumns(messages, numberOf),
      checks: toCheckResults(recording, numberOf),
      ...(recording.verdict?.conclusion && { conclusion: recording.verdict.conclusion }),
      definitions,
      transitions: transitionCoverageOf(recording.transitions, lines),
      linesPerBlock: LINES_PER_BLOCK,
    },
  }
}
