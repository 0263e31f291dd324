import { deepEqual, equal, ok } from 'node:assert/strict'
import { epochBaseOf, lowerEpochs } from '#conformance/graph/election/rebase.ts'
import { simulate } from '#conformance/graph/election/simulate.ts'
import { worldText } from '#conformance/graph/election/text.ts'
import {
  movesOf,
  applyMove,
  initialWorld,
  successors,
  type ElectionWorld,
  type WorldBounds,
} from '#conformance/graph/election/world.ts'
import { equalScores } from '#consensus/election/scores.ts'

/** The possible steps of a world: each action and its resulting world, with epochs lowered by `base`. */
const behaviour = (world: ElectionWorld, base: number): readonly string[] =>
  movesOf(world, [equalScores(world.mon.length)])
    .map((move) => `${JSON.stringify(move)}\t${worldText(lowerEpochs(applyMove(world, move), base))}`)
    .sort()

/** Every world that is reachable within the bounds. */
const worldsOf = (bounds: WorldBounds): readonly ElectionWorld[] => {
  const found = new Map<string, ElectionWorld>()
  let frontier = [initialWorld(bounds.size)]
  while (frontier.length > 0) {
    const next: ElectionWorld[] = []
    for (const world of frontier)
      for (const [, successor] of successors(world, bounds)) {
        const text = worldText(successor)
        if (found.has(text)) continue
        found.set(text, successor)
        next.push(successor)
      }
    frontier = next
  }
  return [...found.values()]
}

/** Tests one world in this many: all of them take half a minute. */
const SAMPLED = 7

describe('rebased epochs', () => {
  it('do not change the behaviour of worlds within the bounds', () => {
    const bounds = { size: 3, maxEpoch: 4, maxQueue: 1, maxWrites: 1, maxFaults: 1 }
    let checked = 0
    for (const [at, world] of worldsOf(bounds).entries()) {
      if (at % SAMPLED !== 0 || epochBaseOf(lowerEpochs(world, -2)) < 2) continue
      checked++
      deepEqual(behaviour(lowerEpochs(world, -2), 2), behaviour(world, 0))
    }
    ok(checked > 200, `only ${checked} worlds have no empty store`)
  })

  it('do not change the behaviour after long runs with large epochs', () => {
    for (let seed = 1; seed <= 50; seed++) {
      const { world } = simulate(seed, 3, 400)
      for (const far of [2, 10, 1_000_000]) {
        if (world.disk.includes(0)) continue
        deepEqual(behaviour(lowerEpochs(world, -far), far), behaviour(world, 0))
      }
      equal(epochBaseOf(lowerEpochs(world, epochBaseOf(world))), 0)
    }
  })
})
