/** Generates the modes, events and transitions of the statecharts, and their diagrams, from TLC's state graphs. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { format, resolveConfig } from 'prettier'
import { ELECTION_MODELS, electionGraph } from '../election/graph.ts'
import type { TextGraph } from '../graph.ts'
import { NVMEOF_MODELS, nvmeofGraph, roleTransitions } from '../nvmeof/graph.ts'
import { PAXOS_MODELS, paxosGraph } from '../paxos/graph.ts'
import { PRE_VOTE_MODELS, preVoteGraph } from '../pre-vote/graph.ts'
import {
  electionModeTransitions,
  NON_EVENT_ACTIONS,
  paxosModeTransitions,
  preVoteModeTransitions,
} from '../projection.ts'
import { SYNC_MODELS, syncGraph, syncModeTransitions } from '../sync/graph.ts'

export const ROOT = join(import.meta.dirname, '../../..')

interface Transition {
  readonly from: string
  readonly event: string
  readonly to: string
}

const DIRECTORIES = {
  Election: 'consensus/election',
  Paxos: 'consensus/paxos',
  PreVote: 'consensus/pre-vote',
  Phase: 'monitor/quorum',
  Sync: 'monitor/commit/sync',
  Nvmeof: 'service/nvmeofgw',
}

interface Chart {
  readonly name: keyof typeof DIRECTORIES
  /** One mode for each region. */
  readonly initial: readonly string[]
  readonly events: readonly string[]
  readonly transitions: readonly Transition[]
  /** Events that nearly every mode handles. The diagram omits them, because their transitions would hide the others. */
  readonly undrawn: readonly string[]
}

const unique = (items: readonly string[]): readonly string[] => [...new Set(items)].sort()

/** The actions in a module's Next, including those that no model enables. */
export const actionsOf = (module: string): readonly string[] => {
  const next =
    readFileSync(join(ROOT, 'spec', module), 'utf8')
      .split(/^Next ==$/m)[1]
      ?.split('\n\n')[0] ?? ''
  return [...next.matchAll(/(?::|\\\/)\s+(\w+)/g)].map(([, name]) => name ?? '')
}

const collectTransitions = async <Model>(
  models: Readonly<Record<string, Model>>,
  graphOf: (model: Model) => Promise<E.Either<string, TextGraph>>,
  project: (graph: TextGraph, model: Model) => ReadonlySet<string>,
): Promise<readonly Transition[]> => {
  const transitions: string[] = []
  for (const model of Object.values(models)) {
    const graph = await graphOf(model)
    if (E.isLeft(graph)) throw new Error(graph.left)
    transitions.push(...project(graph.right, model))
  }
  return unique(transitions).map((transition) => {
    const [from = '', event = '', to = ''] = transition.split(/ -|-> /)
    return { from, event, to }
  })
}

const bySize =
  (project: (graph: TextGraph, size: number) => ReadonlySet<string>) =>
  (graph: TextGraph, { size }: { readonly size: number }): ReadonlySet<string> =>
    project(graph, size)

const createChart = (
  name: Chart['name'],
  initial: readonly string[],
  undrawn: readonly string[],
  transitions: readonly Transition[],
): Chart => {
  // The action Elect corresponds to several events, whose names are taken from its transitions. The charts of the pre-vote and of the phases
  // have only the actions that change their modes.
  const actions = (name === 'Election' || name === 'Paxos' ? actionsOf(`Mon${name}.tla`) : []).filter(
    (action) => !NON_EVENT_ACTIONS.has(action) && action !== 'Elect',
  )
  return {
    name,
    initial,
    undrawn,
    transitions,
    events: unique([...actions, ...transitions.map(({ event }) => event)]),
  }
}

/** The phase of each mode of the election that has another name. Source: `PhaseFitsElection` in spec/MCMonQuorum.tla. */
const PHASES: Readonly<Record<string, string>> = {
  candidate: 'electing',
  deferring: 'electing',
  down: 'shutdown',
}
const EVENTS_BY_PHASE: Readonly<Record<string, string>> = {
  probing: 'Bootstrap',
  electing: 'JoinElection',
  leader: 'WinElection',
  peon: 'LoseElection',
  shutdown: 'Shutdown',
}

/** Projects the election's transitions onto phases. Each quorum begins with an election (`RunElection` in spec/MonQuorum.tla). */
const phaseTransitions = (election: readonly Transition[]): readonly Transition[] => {
  const steps = election
    // A restart is a new process, which begins in the initial phase.
    .filter(({ from }) => from !== 'down')
    .map(({ from, to }) => [PHASES[from] ?? from, PHASES[to] ?? to] as const)
    .flatMap(([from, to]) =>
      to === 'leader' || to === 'peon' ? [`${from} electing`, `electing ${to}`] : [`${from} ${to}`],
    )
  return unique(steps).map((step) => {
    const [from = '', to = ''] = step.split(' ')
    return { from, event: EVENTS_BY_PHASE[to] ?? '', to }
  })
}

const modesOf = ({ transitions }: Chart): readonly string[] =>
  unique(transitions.flatMap(({ from, to }) => [from, to]))

const generateSource = (chart: Chart): string => {
  const { name, events, transitions } = chart
  const rows = modesOf(chart).map((mode) => {
    const targets: Record<string, string[]> = {}
    for (const { from, event, to } of transitions) if (from === mode) (targets[event] ??= []).push(to)
    return [mode, targets] as const
  })
  return `/** Generated by \`make generate\` from TLC's state graphs of spec/Mon${name === 'Phase' ? 'Election' : name}.tla. Do not edit. */

/** The actions that are events of one monitor. */
export type ${name}Action = ${events.map((event) => `'${event}'`).join(' | ')}

/** Mode → event → the modes that can follow. */
export const ${name.toUpperCase()}_TRANSITIONS = ${JSON.stringify(Object.fromEntries(rows), undefined, 2)} as const
`
}

const generateDiagram = (chart: Chart): string => {
  const modes = modesOf(chart)
  const id = (mode: string): string => mode.replace(/\W/g, '_')
  const events = (from: string, to: string): readonly string[] =>
    chart.transitions.flatMap((transition) =>
      transition.from === from && transition.to === to && !chart.undrawn.includes(transition.event)
        ? [transition.event]
        : [],
    )
  const lines = [
    ...modes.map((mode) => `${id(mode)}("${[`<b>${mode}</b>`, ...events(mode, mode)].join('<br>')}")`),
    ...modes.flatMap((from) =>
      modes
        .filter((to) => to !== from && events(from, to).length > 0)
        .map((to) => `${id(from)} -- "${events(from, to).join('<br>')}" --> ${id(to)}`),
    ),
  ]
  const undrawn = chart.transitions.flatMap(({ event, to }) =>
    chart.undrawn.includes(event) ? [`\`${event}\` to \`${to}\``] : [],
  )
  return `## ${chart.name}

\`\`\`mermaid
flowchart TD
  ${chart.initial.map((mode, at) => `start${at === 0 ? '' : at}(( )) --> ${id(mode)}`).join('\n  ')}
  ${lines.join('\n  ')}
\`\`\`

${undrawn.length === 0 ? '' : `Not drawn, because nearly every mode has these transitions: ${unique(undrawn).join(', ')}.`}
`
}

const PAGE = `# Statecharts

\`make generate\` writes this page from the state graphs of TLC, the TLA+ model checker. Each box is a _mode_: the election, Paxos or pre-vote
state of one monitor, its phase, its part in a store sync, or the role of an NVMe-oF gateway in one ANA group. An event inside a box can occur without changing the mode. A Paxos timeout that causes an election is also shown
inside its box, because it is the following \`Restart\` that changes the mode.
[verification.md](../verification.md#the-specifications-generate-the-statecharts) explains how the code uses the same transitions.
`

const electionTransitions = () =>
  collectTransitions(ELECTION_MODELS, electionGraph, bySize(electionModeTransitions))

/** In the order of the page. */
const CHARTS: Readonly<Record<Chart['name'], () => Promise<Chart>>> = {
  Election: async () =>
    createChart('Election', ['down'], ['Bootstrap', 'Shutdown'], await electionTransitions()),
  Paxos: async () =>
    createChart(
      'Paxos',
      ['electing'],
      ['Restart'],
      await collectTransitions(PAXOS_MODELS, paxosGraph, bySize(paxosModeTransitions)),
    ),
  PreVote: async () =>
    createChart(
      'PreVote',
      ['open'],
      [],
      await collectTransitions(PRE_VOTE_MODELS, preVoteGraph, bySize(preVoteModeTransitions)),
    ),
  Phase: async () =>
    createChart('Phase', ['probing'], ['Shutdown'], phaseTransitions(await electionTransitions())),
  Sync: async () =>
    createChart(
      'Sync',
      ['requester.idle', 'provider.closed'],
      [],
      await collectTransitions(SYNC_MODELS, syncGraph, syncModeTransitions),
    ),
  Nvmeof: async () =>
    createChart(
      'Nvmeof',
      ['standby'],
      [],
      await collectTransitions(NVMEOF_MODELS, nvmeofGraph, bySize(roleTransitions)),
    ),
}

export const CHART_NAMES = Object.keys(CHARTS)

/**
 * Generates the content of each file, by path; with `only`, just the transitions of that statechart.
 *
 * Errors: rejects when TLC cannot run or finds an error.
 */
export const generateChartFiles = async (only?: string): Promise<ReadonlyMap<string, string>> => {
  const charts: Chart[] = []
  for (const [name, create] of Object.entries(CHARTS))
    if (only === undefined || name === only) charts.push(await create())
  const files = new Map(
    charts.map((chart) => [`src/${DIRECTORIES[chart.name]}/transitions.ts`, generateSource(chart)]),
  )
  if (only === undefined)
    files.set('docs/reference/statecharts.md', [PAGE, ...charts.map(generateDiagram)].join('\n'))
  for (const [filepath, text] of files)
    files.set(filepath, await format(text, { ...(await resolveConfig(join(ROOT, filepath))), filepath }))
  return files
}
