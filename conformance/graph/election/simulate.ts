/**
 * Simulates a cluster that runs the production handlers. It writes traces as real monitors do: one line per handled
 * event, one file per monitor, nothing about crashes and lost messages. The same seed gives the same lines on every
 * machine.
 */
import { expectDefined } from '#base/assert.ts'
import { equalScores, type Scores } from '#consensus/election/scores.ts'
import { electionStep } from '#consensus/election/step.ts'
import { electionTraceStep } from '#consensus/election/trace.ts'
import { traceLine } from '#consensus/trace/record.ts'
import { Random } from '#tools/harness/random.ts'
import {
  applyMove,
  eventOf,
  initialWorld,
  movesOf,
  type ElectionAction,
  type ElectionMove,
  type ElectionStep,
  type ElectionWorld,
} from './world.ts'

/** Names of the monitors, in the order of their ranks. */
export const NAMES = ['a', 'b', 'c', 'd', 'e'] as const

/** The relative probability of each kind of move when it is enabled: mostly messages and writes, occasionally a failure. */
const WEIGHT: Readonly<Record<ElectionAction, number>> = {
  Restart: 20,
  Shutdown: 1,
  EpochPersisted: 60,
  Bootstrap: 1,
  StartElection: 20,
  StandaloneVictory: 20,
  ReceivePropose: 60,
  ReceiveAck: 60,
  ReceiveVictory: 60,
  ElectionTimeout: 2,
  LoseConnection: 10,
}

export interface Simulation {
  /** The contents of each monitor's trace file, by monitor name. */
  readonly files: ReadonlyMap<string, string>
  readonly world: ElectionWorld
  readonly moveCount: number
}

/** A connection loses messages only when one of its ends has died. Messages to a monitor that has never run are kept. */
const isAllowed = (world: ElectionWorld, move: ElectionMove, started: ReadonlySet<number>): boolean =>
  move.action !== 'LoseConnection' ||
  [move.node, move.from].some((end) => started.has(end) && world.mon[end]?.mode === 'down')

/**
 * Runs `size` monitors for `moveCount` moves; `step` may be a mutant, to check that its traces are refused. Whenever
 * a monitor reads its connectivity scores, it gets one of `views`.
 */
export const simulate = (
  seed: number,
  size: number,
  moveCount: number,
  step: ElectionStep = electionStep,
  views: readonly Scores[] = [equalScores(size)],
): Simulation => {
  const random = new Random(seed)
  let world = initialWorld(size)
  const lines: string[][] = Array.from({ length: size }, () => [])
  const started = new Set<number>()
  const counters = Array.from({ length: size }, () => 0)
  for (let moveIndex = 0; moveIndex < moveCount; moveIndex++) {
    const moves = movesOf(world, views).filter((move) => isAllowed(world, move, started))
    const total = moves.reduce((sum, { action }) => sum + WEIGHT[action], 0)
    let ticket = random.below(total)
    const move = expectDefined(
      moves.find(({ action }) => (ticket -= WEIGHT[action]) < 0),
      'a move to make',
    )
    record(world, move, lines, counters, step)
    if (move.action === 'Restart') started.add(move.node)
    world = applyMove(world, move, step)
  }
  const files = new Map(lines.map((nodeLines, at) => [NAMES[at] ?? String(at), nodeLines.join('')]))
  return { files, world, moveCount }
}

const record = (
  world: ElectionWorld,
  move: ElectionMove,
  lines: string[][],
  counters: number[],
  handlers: ElectionStep,
): void => {
  const { node } = move
  if (move.action === 'LoseConnection' || move.action === 'Shutdown') return
  if (move.action === 'Restart') counters[node] = 0
  const before = expectDefined(world.mon[node], 'a monitor')
  const event = eventOf(world, move)
  const [after, effects] = handlers(before, event)
  const step = electionTraceStep(event, before, after, effects)
  if (step === null) return
  const n = counters[node] ?? 0
  lines[node]?.push(traceLine(NAMES[node] ?? String(node), n, step))
  counters[node] = n + 1
}
