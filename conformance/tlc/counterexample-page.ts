/** Shows a counterexample of MonElection or MonPaxos on the page of traces. A step gets an event for each monitor that it concerns. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import type { TraceLine } from '#consensus/trace/line.ts'
import { parseDefinitions } from '#toolkit/report/definition.ts'
import { buildPage, type Page } from '#toolkit/report/make-page.ts'
import type { LinePosition, Message } from '#toolkit/report/match-messages.ts'
import { packPage } from '#toolkit/report/pack-page.ts'
import type { Machine } from '#toolkit/report/page-data.ts'
import { moduleTexts } from './definition.ts'
import { type Model, SPEC } from './manifest.ts'
import { stateChanges, valueText } from './steps.ts'
import { asItems, byRank, formatValue, parseState, type TlaState, type TlaValue } from './tla-value.ts'
import type { TraceState } from './tlc-output.ts'

const ROOT = join(SPEC, '..')
const TEMPLATE = join(ROOT, 'dist/report/page.html')
const RECEIVES = /^(?:Handle|Receive|Ignore)/
const OF_A_MONITOR = /^(?:mon|disk|outbox|net)\b/

interface Violation {
  readonly property: string
  readonly trace: readonly TraceState[]
}

type Fields = Readonly<Record<string, string>>

/** The fields of nested records, by their paths. */
const flatten = (value: TlaValue | undefined, path: string): Fields => {
  if (value?._tag !== 'Record') return value === undefined ? {} : { [path]: valueText(value) }
  return Object.fromEntries(
    [...value.fields].flatMap(([name, field]) =>
      Object.entries(flatten(field, path === '' ? name : `${path}.${name}`)),
    ),
  )
}

const fieldOf = (value: TlaValue | undefined, name: string): TlaValue | undefined =>
  value?._tag === 'Record' ? value.fields.get(name) : undefined

/** MonPaxos has only the log, and the page shows versions. */
const versionField = (monitor: TlaValue | undefined): Fields => {
  const log = fieldOf(fieldOf(monitor, 'store'), 'log')
  return log === undefined ? {} : { lastCommitted: String(asItems(log).length) }
}

const monitorFields = (state: TlaState, rank: number): Fields => ({
  ...versionField(byRank(state.get('mon'))[rank]),
  ...flatten(byRank(state.get('mon'))[rank], ''),
  ...flatten(byRank(state.get('disk'))[rank], 'disk'),
  ...flatten(byRank(state.get('outbox'))[rank], 'outbox'),
})

/** What a step does to the queue from one monitor to another. */
interface QueueChange {
  readonly from: number
  readonly to: number
  readonly removed: readonly TlaValue[]
  readonly added: readonly TlaValue[]
}

const queueChanges = (before: TlaState, after: TlaState): readonly QueueChange[] =>
  byRank(before.get('net')).flatMap((queues, from) =>
    byRank(queues).map((queue, to) => {
      const [old, changed] = [asItems(queue), asItems(byRank(byRank(after.get('net'))[from])[to])]
      const texts = changed.map(formatValue)
      const count = [...old, undefined].findIndex((_, at) =>
        old.slice(at).every((item, i) => formatValue(item) === texts[i]),
      )
      return { from, to, removed: old.slice(0, count), added: changed.slice(old.length - count) }
    }),
  )

const hasChanged = (before: TlaState, after: TlaState, rank: number): boolean =>
  JSON.stringify(monitorFields(before, rank)) !== JSON.stringify(monitorFields(after, rank))

/**
 * Names the steps that take a message in a model of liveness, which TLC reports as `LiveNext`. There a pair of monitors either always
 * or never loses its messages, and it does not if one of them changes its receiver.
 */
const withReceiveActions = (trace: readonly TraceState[]): readonly TraceState[] => {
  const states = trace.map(({ state }) => parseState(state))
  const taken = states.map((after, at) => {
    const before = states[at - 1] ?? after
    const change = queueChanges(before, after).find(({ removed }) => removed.length > 0)
    if (change === undefined || trace[at]?.action !== 'LiveNext') return undefined
    const { from, to, removed } = change
    const kind = (flatten(removed[0], '')['kind'] ?? '').replace(/\w/, (first) => first.toUpperCase())
    const hasEffect =
      hasChanged(before, after, to) || queueChanges(before, after).some((one) => one.added.length > 0)
    return { pair: [from, to].sort().join(), action: `Receive${kind.replaceAll('"', '')}`, hasEffect }
  })
  const connected = new Set(taken.flatMap((one) => (one?.hasEffect === true ? [one.pair] : [])))
  return trace.map((step, at) => {
    const one = taken[at]
    return one === undefined ? step : { ...step, action: connected.has(one.pair) ? one.action : 'Lose' }
  })
}

class Behaviour {
  readonly perNode: TraceLine[][]
  readonly events: LinePosition[] = []
  readonly messages: Message[] = []
  private readonly machine: Machine
  /** The indexes in `messages` of those in transit, by sender and receiver. */
  private readonly queues = new Map<string, number[]>()

  constructor(machine: Machine, size: number) {
    this.machine = machine
    this.perNode = Array.from({ length: size }, () => [])
  }

  add(step: number, { state: old }: TraceState, { action, state }: TraceState): void {
    const [before, after] = [parseState(old), parseState(state)]
    const changes = queueChanges(before, after)
    const taken = changes.find(({ removed }) => removed.length > 0)
    const received = RECEIVES.test(action) ? taken : undefined
    const concerned = [...this.perNode.keys()].filter(
      (rank) =>
        rank === received?.to ||
        changes.some(({ from, added }) => from === rank && added.length > 0) ||
        hasChanged(before, after, rank),
    )
    const positionOf = (monitor: number): LinePosition => ({
      monitor,
      at: this.perNode[monitor]?.length ?? 0,
    })
    for (const change of changes) this.move(change, change === received, positionOf)
    const others = stateChanges(old, state).filter(([path]) => !OF_A_MONITOR.test(path))
    for (const rank of concerned.length > 0 ? concerned : [taken?.to ?? 0]) {
      const message = rank === taken?.to ? { from: taken.from, ...flatten(taken.removed[0], '') } : {}
      this.events.push(positionOf(rank))
      this.perNode[rank]?.push({
        node: String(rank),
        n: step,
        machine: this.machine,
        action,
        args: { ...message, ...Object.fromEntries(others) },
        before: monitorFields(before, rank),
        after: monitorFields(after, rank),
        out: changes.flatMap(({ from, to, added }) =>
          from === rank ? added.map((item) => ({ ...flatten(item, ''), to })) : [],
        ),
      })
    }
  }

  private move(
    { from, to, removed, added }: QueueChange,
    isReceived: boolean,
    positionOf: (rank: number) => LinePosition,
  ): void {
    const queue = this.queues.get(`${from} ${to}`) ?? []
    this.queues.set(`${from} ${to}`, queue)
    for (const [at, index] of queue.splice(0, removed.length).entries()) {
      const received = isReceived && at === 0 ? positionOf(to) : undefined
      this.messages[index] = { sent: this.messages[index]?.sent, received, from, to }
    }
    for (let i = 0; i < added.length; i++)
      queue.push(
        this.messages.push({ sent: positionOf(from), received: undefined, from, to, isInTransit: true }) - 1,
      )
  }
}

/** Returns undefined for other specifications, and if the initial state already breaks the property. */
export const counterexamplePage = (
  title: string,
  module: string,
  { property, trace }: Violation,
): Page | undefined => {
  const machine = module.startsWith('MCMonElection')
    ? 'election'
    : module.startsWith('MCMonPaxos')
      ? 'paxos'
      : undefined
  if (machine === undefined) return undefined
  // The last item of a liveness violation only describes the loop.
  const [initial, ...steps] = withReceiveActions(trace.filter(({ state }) => state !== ''))
  if (initial === undefined) return undefined
  const behaviour = new Behaviour(machine, byRank(parseState(initial.state).get('mon')).length)
  for (const [at, step] of steps.entries()) behaviour.add(at + 1, steps[at - 1] ?? initial, step)
  const { perNode, events, messages } = behaviour
  const last = events.at(-1)
  if (last === undefined) return undefined
  const loop = trace.find(({ state }) => state === '')?.action
  const text =
    loop === undefined
      ? `TLC has reached a state that breaks it in ${steps.length} steps`
      : `Step ${steps.length + 1}, which follows the last one here, breaks it: ${loop}`
  const rejected =
    loop === undefined ? [{ node: String(last.monitor), line: last.at, reason: text, successors: [] }] : []
  const modules = new Map(moduleTexts(module).map(([file, source]) => [basename(file, '.tla'), source]))
  const definitions = [...modules].flatMap(([name, source]) => parseDefinitions(name, source))
  const counterexample = {
    property,
    definition: definitions
      .flatMap(({ name, text: body }) => (property.split(' or ').includes(name) ? [body] : []))
      .join('\n'),
    steps: events.map(({ monitor, at }) => perNode[monitor]?.[at]?.n ?? 0),
    firstModes: perNode.map((_, rank) => monitorFields(parseState(initial.state), rank)['mode'] ?? ''),
  }
  return buildPage({
    title,
    monitors: [...perNode.keys()].map(String),
    perNode,
    verdict: {
      lines: {},
      checks: [{ machine, verdict: 'violates', takenCount: 0, fieldCount: 0, rejected }],
      conclusion: { by: 'tlc', verdict: 'violates', text },
    },
    transitions: { election: new Set(), paxos: new Set() },
    spec: { modules, names: readFileSync(join(SPEC, 'names.md'), 'utf8') },
    originOf: () => 'in a counterexample of TLC',
    counterexample: { ...counterexample, events, messages },
  })
}

/** Writes the page into `.cache/counterexample`. Returns a line with its path, or none for other specifications. */
export const writeCounterexamplePage = (
  { name, module, properties = [] }: Pick<Model, 'name' | 'module' | 'properties'>,
  violation: Violation,
): readonly string[] => {
  // TLC does not say which temporal property is broken.
  const property =
    violation.property === 'Temporal properties' && properties.length > 0
      ? properties.join(' or ')
      : violation.property
  const page = counterexamplePage(name, module.replace(/\.tla$/, ''), { ...violation, property })
  if (page === undefined) return []
  if (!existsSync(TEMPLATE)) return ['After `make build`, this command also writes these steps as a page.']
  const file = join(ROOT, '.cache/counterexample', `${name.replace('/', '-')}.html`)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, packPage(readFileSync(TEMPLATE, 'utf8'), page))
  return [`page: ${relative(process.cwd(), file)}`]
}
