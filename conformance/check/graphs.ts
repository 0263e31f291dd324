/** The checks of `make check` that compare the production code with TLC's state graphs. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { stepPaxos } from '../../src/paxos/step.ts'
import { ELECTION_MODELS, electionGraph } from '../graph/election/graph.ts'
import { worldText } from '../graph/election/text.ts'
import { type ElectionWorld, initialWorld, successors, type WorldBounds } from '../graph/election/world.ts'
import { generateChartFiles, ROOT } from '../graph/generate/chart.ts'
import { type Code, firstDifference } from '../graph/first-difference.ts'
import { edgeCountOf, type TextGraph } from '../graph/graph.ts'
import {
  LEASE_MODELS,
  leaseCode,
  leaseGraph,
  READ_MODELS,
  readCode,
  readGraph,
} from '../graph/lease/graph.ts'
import { membershipBounds, membershipGraph, SMALL_MODELS } from '../graph/membership/graph.ts'
import { membershipCode } from '../graph/membership/world.ts'
import { NVMEOF_MODELS, nvmeofGraph } from '../graph/nvmeof/graph.ts'
import { initialNvmeofWorld, nvmeofSuccessors, nvmeofText } from '../graph/nvmeof/world.ts'
import { PAXOS_MODELS, paxosGraph, paxosModel, type PaxosModel } from '../graph/paxos/graph.ts'
import { paxosWorldText } from '../graph/paxos/text.ts'
import { initialPaxosWorld, paxosSuccessors, type PaxosWorld } from '../graph/paxos/world.ts'
import { PRE_VOTE_MODELS, preVoteCode, preVoteGraph } from '../graph/pre-vote/graph.ts'
import { recoverCode, recoverGraph } from '../graph/recover/world.ts'
import { REQUEST_MODELS, requestGraph } from '../graph/request/graph.ts'
import { requestCode } from '../graph/request/world.ts'
import { SYNC_MODELS, syncGraph } from '../graph/sync/graph.ts'
import { syncCode } from '../graph/sync/text.ts'
import type { Check, CheckResult } from './contract.ts'

const group = 'The code has exactly the states and steps of the specification'

/** Compares the code with TLC's graph of each model, and stops at the first difference. */
const compare = async <Model, World>(
  models: readonly Model[],
  graphOf: (model: Model) => Promise<E.Either<string, TextGraph>>,
  codeOf: (model: Model) => Code<World>,
): Promise<CheckResult> => {
  let [states, edges] = [0, 0]
  for (const model of models) {
    const graph = await graphOf(model)
    if (E.isLeft(graph)) throw new Error(graph.left)
    states += graph.right.size
    edges += edgeCountOf(graph.right)
    const failure = firstDifference(codeOf(model), graph.right)
    if (failure !== undefined) return { states, summary: 'the graphs differ', failure }
  }
  return { states, summary: `equal, with ${edges.toLocaleString('en')} steps` }
}

const electionCheck = (title: string, ...models: readonly WorldBounds[]): Check => ({
  group,
  title: `src/election: ${title}`,
  run: () =>
    compare(models, electionGraph, (bounds: WorldBounds) => ({
      initial: initialWorld(bounds.size),
      textOf: worldText,
      successors: (world: ElectionWorld) => successors(world, bounds),
    })),
})

const paxosCheck = (title: string, ...models: readonly PaxosModel[]): Check => ({
  group,
  title: `src/paxos: ${title}`,
  run: () =>
    compare(models, paxosGraph, (model: PaxosModel) => ({
      initial: initialPaxosWorld(model.size),
      textOf: paxosWorldText,
      successors: (world: PaxosWorld) => paxosSuccessors(world, model, stepPaxos),
    })),
})

const checkCharts = async (): Promise<CheckResult> => {
  const stalePaths: string[] = []
  for (const [path, text] of await generateChartFiles())
    if ((await readFile(join(ROOT, path), 'utf8')) !== text) stalePaths.push(path)
  return stalePaths.length === 0
    ? { summary: 'up to date' }
    : {
        summary: 'stale',
        failure: `The specifications generate different content for ${stalePaths.join(', ')}.`,
      }
}

const { LONG, ...SMALL_ELECTIONS } = ELECTION_MODELS
const { one, single, overtaken, interrupted } = PAXOS_MODELS

export const GRAPH_CHECKS: readonly Check[] = [
  { ...electionCheck('three elections, one fault', LONG), isAlsoTest: true },
  electionCheck('each election strategy', ...Object.values(SMALL_ELECTIONS)),
  paxosCheck('two changes of leader', paxosModel('rivals', 3, { maxProposals: 2 }), interrupted),
  { ...paxosCheck('leases, timeouts, a lost message, a crash', one, single, overtaken), isAlsoTest: true },
  {
    group,
    title: 'src/monitor: leases under clocks that drift',
    isAlsoTest: true,
    run: () => compare([LEASE_MODELS['one clock is twice as fast as the others']], leaseGraph, leaseCode),
  },
  {
    group,
    title: 'src/monitor: reads without a lease',
    isAlsoTest: true,
    run: () =>
      compare(
        [READ_MODELS['at a peon that goes on'], READ_MODELS['at one of five monitors']],
        readGraph,
        readCode,
      ),
  },
  {
    group,
    title: 'src/monitor: a removal, a sync or a lost store',
    isAlsoTest: true,
    command: 'npx tsx conformance/graph/membership/graph.ts removal',
    run: () =>
      compare([SMALL_MODELS.removal], membershipGraph, (model) => membershipCode(membershipBounds(model))),
  },
  {
    group,
    title: 'src/monitor: store syncs, trims, faults',
    run: () => compare(Object.values(SYNC_MODELS), syncGraph, syncCode),
  },
  {
    group,
    title: 'src/monitor: forwarded and repeated requests',
    run: () => compare(Object.values(REQUEST_MODELS), requestGraph, requestCode),
  },
  {
    group,
    title: 'src/monitor, src/backup: the verdict of recover',
    run: () => compare([{ maxCrashes: 0 }], recoverGraph, recoverCode),
  },
  {
    group,
    title: 'src/service: NVMe-oF gateways, with two faults',
    isAlsoTest: true,
    run: () =>
      compare([NVMEOF_MODELS.PAIR], nvmeofGraph, (bounds) => ({
        initial: initialNvmeofWorld(bounds),
        textOf: nvmeofText,
        successors: nvmeofSuccessors,
      })),
  },
  {
    group,
    title: 'src/pre-vote: broken links and hung disks',
    isAlsoTest: true,
    run: () => compare(Object.values(PRE_VOTE_MODELS), preVoteGraph, preVoteCode),
  },
]

/** Checks that the generated statecharts are up to date, using the graphs that GRAPH_CHECKS have cached. */
export const CHART_CHECK: Check = {
  group,
  title: 'The xstate statecharts are generated from these',
  command: 'make generate',
  run: checkCharts,
}
