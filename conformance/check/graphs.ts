/** The checks of `make check` that compare the production code with TLC's state graphs. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { BEACON_MODELS, beaconGraph } from '../graph/beacon/graph.ts'
import { beaconCode } from '../graph/beacon/world.ts'
import { ELECTION_MODELS, electionCode, electionGraph } from '../graph/election/graph.ts'
import type { WorldBounds } from '../graph/election/world.ts'
import { type Code, firstDifference } from '../graph/first-difference.ts'
import { generateChartFiles, ROOT } from '../graph/generate/chart.ts'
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
import { NVMEOF_MODELS, nvmeofCode, nvmeofGraph } from '../graph/nvmeof/graph.ts'
import { OSD_MODELS, osdGraph } from '../graph/osd/graph.ts'
import { osdCode } from '../graph/osd/world.ts'
import { PAXOS_MODELS, paxosCode, paxosGraph, paxosModel, type PaxosModel } from '../graph/paxos/graph.ts'
import type { Specification } from '../graph/places.ts'
import { PRE_VOTE_MODELS, preVoteCode, preVoteGraph } from '../graph/pre-vote/graph.ts'
import { recoverCode, recoverGraph } from '../graph/recover/world.ts'
import { REQUEST_MODELS, requestGraph } from '../graph/request/graph.ts'
import { requestCode } from '../graph/request/world.ts'
import { SYNC_MODELS, syncGraph } from '../graph/sync/graph.ts'
import { syncCode } from '../graph/sync/text.ts'
import type { Check, CheckResult } from './contract.ts'

const group = { label: 'Graphs', heading: 'The code has exactly the states and steps of the specification' }

/** Compares the code with TLC's graph of each model, and stops at the first difference. */
const compare = async <Model, World>(
  module: Specification,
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
    const failure = firstDifference(codeOf(model), graph.right, module)
    if (failure !== undefined) return { states, summary: 'they differ', failure }
  }
  return { states, summary: `equal, with ${edges.toLocaleString('en')} steps` }
}

const electionCheck = (name: string, title: string, ...models: readonly WorldBounds[]): Check => ({
  name: `graph/election-${name}`,
  group,
  title: `src/consensus/election: ${title}`,
  run: () => compare('MonElection', models, electionGraph, electionCode),
})

const paxosCheck = (name: string, title: string, ...models: readonly PaxosModel[]): Check => ({
  name: `graph/paxos-${name}`,
  group,
  title: `src/consensus/paxos: ${title}`,
  run: () => compare('MonPaxos', models, paxosGraph, paxosCode),
})

const checkCharts = async (): Promise<CheckResult> => {
  const stalePaths: string[] = []
  for (const [path, text] of await generateChartFiles())
    if ((await readFile(join(ROOT, path), 'utf8')) !== text) stalePaths.push(path)
  return stalePaths.length === 0
    ? { summary: 'up to date' }
    : {
        summary: 'stale',
        failure: `The specifications generate different content for ${stalePaths.join(', ')}. Run: make generate`,
      }
}

const { LONG, ...SMALL_ELECTIONS } = ELECTION_MODELS
const { one, single, overtaken, interrupted } = PAXOS_MODELS

export const GRAPH_CHECKS: readonly Check[] = [
  electionCheck('long', 'three elections, one fault', LONG),
  electionCheck('strategies', 'each election strategy', ...Object.values(SMALL_ELECTIONS)),
  paxosCheck('leaders', 'two changes of leader', paxosModel('rivals', 3, { maxProposals: 2 }), interrupted),
  paxosCheck('faults', 'leases, timeouts, a lost message, a crash', one, single, overtaken),
  {
    name: 'graph/lease',
    group,
    title: 'src/monitor: leases with drift, and with three of five monitors',
    run: () =>
      compare(
        'MonLease',
        [
          LEASE_MODELS['a quorum has three of five monitors'],
          LEASE_MODELS['one clock is twice as fast as the others'],
        ],
        leaseGraph,
        leaseCode,
      ),
  },
  {
    name: 'graph/read',
    group,
    title: 'src/monitor: reads without a lease',
    run: () =>
      compare(
        'MonRead',
        [READ_MODELS['at a peon that goes on'], READ_MODELS['at one of five monitors']],
        readGraph,
        readCode,
      ),
  },
  {
    name: 'graph/membership',
    group,
    title: 'src/monitor: a removal, a sync or a lost store',
    run: () =>
      compare('MonMembership', [SMALL_MODELS.removal], membershipGraph, (model) =>
        membershipCode(membershipBounds(model)),
      ),
  },
  {
    name: 'graph/sync',
    group,
    title: 'src/monitor: store syncs, trims, faults',
    run: () => compare('MonSync', Object.values(SYNC_MODELS), syncGraph, syncCode),
  },
  {
    name: 'graph/request',
    group,
    title: 'src/monitor: forwarded and repeated requests',
    run: () => compare('MonRequest', Object.values(REQUEST_MODELS), requestGraph, requestCode),
  },
  {
    name: 'graph/recover',
    group,
    title: 'src/monitor, src/toolkit/backup: the verdict of recover',
    run: () => compare('MonRecover', [{ maxCrashes: 0 }], recoverGraph, recoverCode),
  },
  {
    name: 'graph/nvmeof',
    group,
    title: 'src/service: NVMe-oF gateways, with two faults',
    run: () => compare('MonNvmeof', [NVMEOF_MODELS.PAIR], nvmeofGraph, nvmeofCode),
  },
  {
    name: 'graph/beacon',
    group,
    title: 'src/service: the beacon timeouts of four kinds of daemon',
    run: () => compare('MonBeacon', BEACON_MODELS, beaconGraph, beaconCode),
  },
  {
    name: 'graph/osd',
    group,
    title: 'src/service/osdmap: the requests of an OSD, with two faults',
    run: () => compare('MonOsd', Object.values(OSD_MODELS), osdGraph, osdCode),
  },
  {
    name: 'graph/pre-vote',
    group,
    title: 'src/consensus/pre-vote: broken links and hung disks',
    run: () => compare('MonPreVote', Object.values(PRE_VOTE_MODELS), preVoteGraph, preVoteCode),
  },
]

/** Checks that the generated statecharts are up to date, using the graphs that GRAPH_CHECKS have cached. */
export const CHART_CHECK: Check = {
  name: 'statecharts',
  group,
  title: 'The xstate statecharts are generated from these',
  run: checkCharts,
}
