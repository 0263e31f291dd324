/**
 * The code and the specification have the same state graph, and the statechart is its projection on one monitor's mode.
 *
 * Both are exhaustive under the bounds below. Needs Java and the model checker's jar; skips without them.
 */
import { deepEqual, equal, ok } from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { createMachine, type AnyStateMachine } from 'xstate'
import { expectDefined } from '#base/assert.ts'
import { graphOfChangedSpec } from '#conformance/graph/changed-spec.ts'
import { ELECTION_MODELS, electionCode, electionGraph } from '#conformance/graph/election/graph.ts'
import { worldText } from '#conformance/graph/election/text.ts'
import {
  type WorldBounds,
  initialWorld,
  successors,
  type ElectionStep,
} from '#conformance/graph/election/world.ts'
import { differenceOnWalks } from '#conformance/graph/first-difference.ts'
import { edgeCountOf, enumerate, graphDifference, type TextGraph } from '#conformance/graph/graph.ts'
import { transitionDifference, electionModeTransitions } from '#conformance/graph/projection.ts'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'
import { electionMachine } from '#consensus/election/machine.ts'
import { electionStep } from '#consensus/election/step.ts'
import { electionTransitions } from '#toolkit/report/chart.ts'

const BOUNDS: WorldBounds = { size: 3, maxEpoch: 4, maxQueue: 2, maxWrites: 1, maxFaults: 1 }
const { LONG, ALONE, TINY, DISALLOWED, DISPUTED, PAIR } = ELECTION_MODELS
const NODES_MAX = 200_000

/** A chart with other states; it is inspected and never run. */
const machineOf = (states: object): AnyStateMachine =>
  createMachine({ id: 'changed', initial: 'down', states: states as Record<string, object> })

const ours = (bounds: WorldBounds, step?: ElectionStep): TextGraph =>
  enumerate(initialWorld(bounds.size), worldText, (world) => successors(world, bounds, step), NODES_MAX)

/**
 * Arrows of the chart that a cluster of Monclave monitors never takes. Ceph's monitors can take them: they vote in epoch 1
 * without having stored it.
 */
const ONLY_FOR_STRANGERS = [
  'candidate -ReceiveVictory-> candidate',
  'candidate -ReceiveVictory-> peon',
  'deferring -ReceiveVictory-> candidate',
  'leader -ReceiveVictory-> candidate',
]

/** Needs two leaders in one epoch, so two timeouts: one more than `maxFaults` allows here. */
const BEYOND_THESE_BOUNDS = ['peon -ReceiveVictory-> candidate']

describe('the election and its specification', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.
  let long: TextGraph = new Map()
  let alone: TextGraph = new Map()
  let tiny: TextGraph = new Map()
  let disallowed: TextGraph = new Map()
  let disputed: TextGraph = new Map()
  let pair: TextGraph = new Map()

  before(async function () {
    const jar = await tla2toolsJar()
    if (E.isLeft(jar)) {
      process.stderr.write(`${jar.left}\n`)
      this.skip()
    }
    const graphs = []
    for (const bounds of [LONG, ALONE, TINY, DISALLOWED, DISPUTED, PAIR])
      graphs.push(await electionGraph(bounds))
    for (const graph of graphs) ok(E.isRight(graph), E.isLeft(graph) ? graph.left : '')
    const [first, ...others] = graphs.flatMap((graph) => (E.isRight(graph) ? [graph.right] : []))
    long = expectDefined(first, 'the first graph')
    ;[alone = long, tiny = long, disallowed = long, disputed = long, pair = long] = others
  })

  const foundArrows = (): ReadonlySet<string> =>
    new Set([
      ...electionModeTransitions(alone, 1),
      ...electionModeTransitions(pair, 2),
      ...[long, disallowed, disputed].flatMap((graph) => [...electionModeTransitions(graph, 3)]),
    ])

  it('have the same states and edges in the largest model @nightly', async () => {
    const spec = await electionGraph(BOUNDS)
    ok(E.isRight(spec), E.isLeft(spec) ? spec.left : '')
    const code = ours(BOUNDS)
    equal(code.size, 75_643)
    equal(edgeCountOf(code), 314_888)
    deepEqual(graphDifference(code, spec.right), { onlyInLeft: [], onlyInRight: [] })
    equal(differenceOnWalks(electionCode(BOUNDS), spec.right), undefined)
  })

  it('have the same states and edges', () => {
    const longer = ours(LONG)
    equal(longer.size, 20_326)
    deepEqual(graphDifference(longer, long), { onlyInLeft: [], onlyInRight: [] })
    deepEqual(graphDifference(ours(ALONE), alone), { onlyInLeft: [], onlyInRight: [] })
  })

  it('have the same states and edges with the other strategies as well', () => {
    const code = ours(DISPUTED)
    ok(code.size > 1000)
    deepEqual(graphDifference(code, disputed), { onlyInLeft: [], onlyInRight: [] })
    deepEqual(graphDifference(ours(PAIR), pair), { onlyInLeft: [], onlyInRight: [] })
    deepEqual(graphDifference(ours(DISALLOWED), disallowed), { onlyInLeft: [], onlyInRight: [] })
  })

  it('take the same steps on random walks', () => {
    const models = [
      [LONG, long],
      [ALONE, alone],
      [DISPUTED, disputed],
      [PAIR, pair],
      [DISALLOWED, disallowed],
    ] as const
    for (const [bounds, graph] of models) equal(differenceOnWalks(electionCode(bounds), graph), undefined)
  })

  it('differ when the code has a bug that the specification does not have', () => {
    const forgetsToStore: ElectionStep = (state, event) => {
      const [next, effects] = electionStep(state, event)
      return event._tag === 'StartElection'
        ? [next, effects.filter(({ _tag }) => _tag !== 'PersistEpoch')]
        : [next, effects]
    }
    const ignoresVictory: ElectionStep = (state, event) =>
      event._tag === 'ReceiveVictory' ? [state, []] : electionStep(state, event)
    const keepsItsCandidacy: ElectionStep = (state, event) =>
      event._tag === 'ReceivePropose' && state.mode === 'candidate' && event.epoch === state.epoch
        ? [state, []]
        : electionStep(state, event)
    for (const mutant of [forgetsToStore, ignoresVictory, keepsItsCandidacy]) {
      const { onlyInLeft, onlyInRight } = graphDifference(ours(TINY, mutant), tiny)
      ok(onlyInLeft.length > 0 || onlyInRight.length > 0)
    }
  })

  it('have the modes and transitions of the statechart', () => {
    const found = foundArrows()
    deepEqual(transitionDifference(electionTransitions(electionMachine), found), {
      onlyInChart: [...ONLY_FOR_STRANGERS, ...BEYOND_THESE_BOUNDS].sort(),
      onlyInGraph: [],
    })
  })

  it('differ in a transition that was changed only in the statechart', () => {
    const found = foundArrows()
    const { states } = electionMachine.config
    const difference = (changed: object) =>
      transitionDifference(electionTransitions(machineOf({ ...states, ...changed })), found)
    const usual = transitionDifference(electionTransitions(electionMachine), found).onlyInChart
    const added = { ...states?.['probing']?.on, ReceiveVictory: { target: 'peon', actions: 'follow' } }
    deepEqual(difference({ probing: { on: added } }), {
      onlyInChart: [...usual, 'probing -ReceiveVictory-> peon'].sort(),
      onlyInGraph: [],
    })
    const removed = { ...states?.['deferring']?.on, Bootstrap: undefined }
    deepEqual(difference({ deferring: { on: removed } }), {
      onlyInChart: usual,
      onlyInGraph: ['deferring -Bootstrap-> probing'],
    })
    const elsewhere = { ...states?.['peon']?.on, Shutdown: { target: 'probing', actions: 'forget' } }
    deepEqual(difference({ peon: { on: elsewhere } }), {
      onlyInChart: [...usual, 'peon -Shutdown-> probing'].sort(),
      onlyInGraph: ['peon -Shutdown-> down'],
    })
  })

  it('differ in a transition that was changed only in the handlers', () => {
    const ignoresVictory: ElectionStep = (state, event) =>
      event._tag === 'ReceiveVictory' ? [state, []] : electionStep(state, event)
    const { onlyInChart, onlyInGraph } = transitionDifference(
      electionModeTransitions(ours(TINY, ignoresVictory), 3),
      electionModeTransitions(tiny, 3),
    )
    deepEqual(onlyInChart, [])
    deepEqual(onlyInGraph, ['deferring -ReceiveVictory-> peon'])
  })

  it('differ in a transition that was changed only in the specification', async () => {
    const usual = transitionDifference(electionTransitions(electionMachine), electionModeTransitions(tiny, 3))
    const found = await graphOfChangedSpec(
      'MonElection.tla',
      'IN  [mon |-> [NoVote(Bump(s, e)) EXCEPT !.mode = "leader", !.scores = NoScores,',
      'IN  [mon |-> [NoVote(Bump(s, e)) EXCEPT !.mode = "peon", !.scores = NoScores,',
      (directory) => electionGraph(TINY, directory),
    )
    const { onlyInChart, onlyInGraph } = transitionDifference(
      electionTransitions(electionMachine),
      electionModeTransitions(found, 3),
    )
    deepEqual(onlyInGraph, ['candidate -ReceiveAck-> peon'])
    ok(onlyInChart.includes('candidate -ReceiveAck-> leader'))
    ok(!usual.onlyInChart.includes('candidate -ReceiveAck-> leader'))
    deepEqual(usual.onlyInGraph, [])
  })
})
