/**
 * The code and the specification have the same state graph, and the statechart is its projection on one monitor's mode.
 *
 * Both are exhaustive under the bounds below. Needs Java and the model checker's jar; skips without them.
 */
import { deepEqual, equal, ok } from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { graphOfChangedSpec } from '#conformance/graph/changed-spec.ts'
import { differenceOnWalks } from '#conformance/graph/first-difference.ts'
import {
  edgeCountOf,
  enumerate,
  graphDifference,
  type GraphDifference,
  type TextGraph,
} from '#conformance/graph/graph.ts'
import {
  PAXOS_MODELS,
  paxosCode,
  paxosGraph,
  paxosModel,
  type PaxosModel,
} from '#conformance/graph/paxos/graph.ts'
import { paxosWorldText } from '#conformance/graph/paxos/text.ts'
import { initialPaxosWorld, paxosSuccessors, type StepPaxos } from '#conformance/graph/paxos/world.ts'
import { transitionDifference, paxosModeTransitions } from '#conformance/graph/projection.ts'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'
import { expectsEvent, paxosMachine } from '#consensus/paxos/machine.ts'
import { stepPaxos } from '#consensus/paxos/step.ts'
import { paxosTransitions } from '#toolkit/report/chart.ts'

const NODES_MAX = 400_000

interface Counted {
  readonly model: PaxosModel
  readonly nodeCount: number
  readonly edgeCount: number
}

const MODELS: Readonly<Record<string, Counted>> = {
  'one quorum, leases and timeouts': {
    model: PAXOS_MODELS.one,
    nodeCount: 5306,
    edgeCount: 23_053,
  },
  'a monitor alone, and a crash': {
    model: PAXOS_MODELS.single,
    nodeCount: 94,
    edgeCount: 128,
  },
  'a peon that was overtaken, and a lost message': {
    model: PAXOS_MODELS.overtaken,
    nodeCount: 6368,
    edgeCount: 16_132,
  },
  'a value offered again and interrupted, and timeouts': {
    model: PAXOS_MODELS.interrupted,
    nodeCount: 1357,
    edgeCount: 3329,
  },
  'pairs, and what was left uncommitted @nightly': {
    model: paxosModel('pairs', 3, { maxProposals: 2 }),
    nodeCount: 9165,
    edgeCount: 20_687,
  },
  'a laggard beyond what was trimmed @nightly': {
    model: paxosModel('laggard', 3, { maxProposals: 3, trims: true }),
    nodeCount: 5957,
    edgeCount: 14_291,
  },
  'any second quorum, and a crash @nightly': {
    model: paxosModel('two', 3, { maxProposals: 1, maxCrashes: 1 }),
    nodeCount: 36_564,
    edgeCount: 107_500,
  },
}

/**
 * Arrows of the chart that a cluster of Monclave monitors never takes: only a leader of another implementation sends a peon
 * with a lease a BEGIN that does not fit.
 */
const ONLY_FOR_STRANGERS = ['peon.active -HandleBegin-> peon.active']

/** For the mutants: small, but large enough to detect each of them. */
const TINY = paxosModel('pairs', 3, { maxProposals: 1 })

const graphOf = (model: PaxosModel, step: StepPaxos): TextGraph =>
  enumerate(
    initialPaxosWorld(model.size),
    paxosWorldText,
    (world) => paxosSuccessors(world, model, step),
    NODES_MAX,
  )

const NO_DIFFERENCE: GraphDifference = { onlyInLeft: [], onlyInRight: [] }

describe('Paxos and its specification', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.
  const taken = new Set<string>()
  const found = new Set<string>()

  const recording: StepPaxos = (state, event, context) => {
    const step = stepPaxos(state, event, context)
    if (expectsEvent(state.mode, event._tag)) taken.add(`${state.mode} -${event._tag}-> ${step[0].mode}`)
    return step
  }

  before(async function () {
    const jar = await tla2toolsJar()
    if (E.isLeft(jar)) {
      process.stderr.write(`${jar.left}\n`)
      this.skip()
    }
  })

  for (const [name, { model, nodeCount, edgeCount }] of Object.entries(MODELS))
    it(`have the same states and edges: ${name}`, async () => {
      const code = graphOf(model, recording)
      equal(code.size, nodeCount)
      equal(edgeCountOf(code), edgeCount)
      const spec = await paxosGraph(model)
      ok(E.isRight(spec), E.isLeft(spec) ? spec.left : '')
      deepEqual(graphDifference(code, spec.right), NO_DIFFERENCE)
      equal(differenceOnWalks(paxosCode(model), spec.right), undefined)
      for (const transition of paxosModeTransitions(spec.right, model.size)) found.add(transition)
    })

  it('have the modes and transitions of the statechart', () => {
    const expected = { onlyInChart: ONLY_FOR_STRANGERS, onlyInGraph: [] }
    deepEqual(transitionDifference(paxosTransitions(paxosMachine), found), expected)
    deepEqual(transitionDifference(paxosTransitions(paxosMachine), taken), expected)
  })

  it('differ in a transition that was changed only in the handlers', async () => {
    const spec = await paxosGraph(TINY)
    ok(E.isRight(spec), E.isLeft(spec) ? spec.left : '')
    const staysLeading: StepPaxos = (state, event, context) =>
      event._tag === 'RefreshDone' ? [state, []] : stepPaxos(state, event, context)
    const { onlyInChart, onlyInGraph } = transitionDifference(
      paxosModeTransitions(graphOf(TINY, staysLeading), TINY.size),
      paxosModeTransitions(spec.right, TINY.size),
    )
    deepEqual(onlyInChart, [])
    ok(onlyInGraph.includes('leader.refresh -RefreshDone-> leader.active'))
  })

  it('differ in a transition that was changed only in the specification', async () => {
    const changed = await graphOfChangedSpec(
      'MonPaxos.tla',
      'ELSE Step([s EXCEPT !.mode = "peon.active", !.lease',
      'ELSE Step([s EXCEPT !.mode = "peon.updating", !.lease',
      (directory) => paxosGraph(TINY, directory),
    )
    const { onlyInChart, onlyInGraph } = transitionDifference(
      paxosTransitions(paxosMachine),
      paxosModeTransitions(changed, TINY.size),
    )
    deepEqual(onlyInGraph, ['peon.recovering -HandleLease-> peon.updating'])
    ok(onlyInChart.includes('peon.recovering -HandleLease-> peon.active'))
  })

  it('differ when the code has a bug that the specification does not have', async () => {
    const spec = await paxosGraph(TINY)
    ok(E.isRight(spec), E.isLeft(spec) ? spec.left : '')
    deepEqual(graphDifference(graphOf(TINY, stepPaxos), spec.right), NO_DIFFERENCE)
    const mutants: Readonly<Record<string, StepPaxos>> = {
      'forgets to store its promise': (state, event, context) => {
        const [next, effects] = stepPaxos(state, event, context)
        return event._tag === 'HandleCollect'
          ? [next, effects.filter(({ _tag }) => _tag !== 'Store')]
          : [next, effects]
      },
      'fsyncs a commit that need not be': (state, event, context) => {
        const [next, effects] = stepPaxos(state, event, context)
        return [
          next,
          effects.map((effect) => (effect._tag === 'Store' ? { ...effect, durable: true } : effect)),
        ]
      },
      'keeps its lease when a value is offered': (state, event, context) => {
        const [next, effects] = stepPaxos(state, event, context)
        return [
          event._tag === 'HandleBegin' ? { ...next, leaseExpireMs: state.leaseExpireMs } : next,
          effects,
        ]
      },
      'ignores what a peon accepted': (state, event, context) =>
        event._tag === 'HandleLast'
          ? stepPaxos(state, { ...event, message: { ...event.message, values: new Map() } }, context)
          : stepPaxos(state, event, context),
    }
    for (const [name, mutant] of Object.entries(mutants)) {
      const { onlyInLeft, onlyInRight } = graphDifference(graphOf(TINY, mutant), spec.right)
      ok(onlyInLeft.length > 0 || onlyInRight.length > 0, name)
    }
  })
})
