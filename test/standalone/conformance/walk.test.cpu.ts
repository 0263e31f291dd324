import { deepEqual, equal, match, ok } from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { epoch, rank } from '#base/brand.ts'
import { electionAdapter } from '#conformance/graph/election/adapter.ts'
import { NAMES, simulate } from '#conformance/graph/election/simulate.ts'
import type { ElectionStep } from '#conformance/graph/election/world.ts'
import { corrupt, CORRUPTION_KINDS } from '#conformance/trace/corrupt.ts'
import { walk, type WalkReport } from '#conformance/trace/walk.ts'
import type { Scores } from '#consensus/election/scores.ts'
import { electionStep } from '#consensus/election/step.ts'
import { parseTraceLines, type TraceLine } from '#consensus/trace/line.ts'
import { Random } from '#tools/harness/random.ts'

const SIZE = 3
const adapter = electionAdapter(new Map(NAMES.slice(0, SIZE).map((name, at) => [name, at])))

/** Scores by connectivity: 0 or 1 is the best, and 2 may not lead. */
const DISPUTED: readonly Scores[] = [
  [1, 0, -1],
  [0, 1, -1],
]

const traceOf = (
  seed: number,
  moves: number,
  step?: ElectionStep,
  views?: readonly Scores[],
): readonly (readonly TraceLine[])[] =>
  [...simulate(seed, SIZE, moves, step, views).files.values()].map((text) => {
    const lines = parseTraceLines(text)
    ok(E.isRight(lines))
    return lines.right
  })

const check = (perNode: readonly (readonly TraceLine[])[]): WalkReport => walk(adapter, perNode)

describe('walk', () => {
  it('accepts traces of simulated monitors, usually with a single candidate state', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const report = check(traceOf(seed, 300))
      equal(report.verdict, 'conforms', report.explanation.join('\n'))
      equal(report.candidatesMedian, 1)
    }
  })

  it('accepts traces of simulated monitors whose scores differ and change', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const report = check(traceOf(seed, 300, electionStep, DISPUTED))
      equal(report.verdict, 'conforms', report.explanation.join('\n'))
    }
  })

  it('gets the same simulated trace for the same seed', () => {
    deepEqual(simulate(7, SIZE, 200).files, simulate(7, SIZE, 200).files)
  })

  it('rejects nearly every damaged copy of a trace', () => {
    const source = new Random(1)
    let made = 0
    let missed = 0
    for (let seed = 1; seed <= 8; seed++) {
      const perNode = traceOf(seed, 200)
      for (const kind of CORRUPTION_KINDS)
        for (let copy = 0; copy < 5; copy++) {
          const damaged = corrupt(perNode, kind, 'election', source)
          if (damaged === null) continue
          made++
          if (check(damaged.perNode).verdict === 'conforms') missed++
        }
    }
    ok(made > 150)
    ok(missed * 50 <= made, `${missed} of ${made} damaged copies were accepted`)
  })

  it('explains a violation with the value that differs', () => {
    const perNode = traceOf(3, 200)
    const damaged = corrupt(perNode, 'forge', 'election', new Random(5))
    ok(damaged !== null)
    const { verdict, explanation } = check(damaged.perNode)
    equal(verdict, 'violates')
    match(explanation.join('\n'), /after\.mode is "leader"/)
  })

  it('reports a trace that leaves the model as outOfModel', () => {
    const perNode = traceOf(3, 100)
    const strange = perNode.map((lines) => lines.map((line) => ({ ...line, action: 'Thrash' })))
    equal(check(strange).verdict, 'outOfModel')
    const grown = perNode.map((lines) =>
      lines.map((line) => ({ ...line, after: { ...line.after, size: 4 } })),
    )
    equal(check(grown).verdict, 'outOfModel')
  })
})

/** Bugs in the handlers, of the kinds that the specification's mutants have. */
const MUTANTS: Readonly<Record<string, ElectionStep>> = {
  RestartForgetsEpoch: (state, event) =>
    electionStep(state, event._tag === 'Restart' ? { ...event, persistedEpoch: epoch(0) } : event),
  MinorityLeads: (state, event) => {
    if (event._tag !== 'ElectionTimeout' || state.mode !== 'candidate') return electionStep(state, event)
    const [next, effects] = electionStep({ ...state, size: 1 }, event)
    return [{ ...next, size: state.size }, effects]
  },
  LateAckCounts: (state, event) =>
    electionStep(state, event._tag === 'ReceiveAck' ? { ...event, epoch: state.epoch } : event),
  VoteForAnybody: (state, event) =>
    event._tag === 'ReceivePropose' && state.mode === 'deferring'
      ? electionStep({ ...state, leaderAcked: rank(2) }, event)
      : electionStep(state, event),
  FirstEpochNotStored: (state, event) => {
    const [next, effects] = electionStep(state, event)
    return event._tag === 'StartElection' && next.epoch === 1
      ? [{ ...next, storedEpoch: epoch(0) }, effects.filter(({ _tag }) => _tag !== 'PersistEpoch')]
      : [next, effects]
  },
}

/** The same in elections with scores. */
const SCORE_MUTANTS: Readonly<Record<string, ElectionStep>> = {
  OwnScoresDecide: (state, event) =>
    electionStep(state, event._tag === 'ReceivePropose' ? { ...event, senderScores: state.scores } : event),
  DisallowedIsVotedFor: (state, event) =>
    electionStep(
      state,
      'scores' in event ? { ...event, scores: event.scores.map((score) => Math.max(score, 0)) } : event,
    ),
}

describe('walk with a bug in the handlers', () => {
  const mutants = [
    ...Object.entries(MUTANTS).map((named) => [...named, undefined] as const),
    ...Object.entries(SCORE_MUTANTS).map((named) => [...named, DISPUTED] as const),
  ]
  for (const [name, mutant, views] of mutants)
    it(`rejects a trace of ${name}`, () => {
      const isCaught = Array.from({ length: 20 }, (_, seed) => seed).some((seed) => {
        const traced = E.tryCatch(() => traceOf(seed, 300, mutant, views), String)
        return E.isLeft(traced) || check(traced.right).verdict === 'violates'
      })
      ok(isCaught)
    })
})
