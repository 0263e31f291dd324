/** Steps that the tests of faulty links share. */
import assert from 'node:assert/strict'
import type { JsonRecord } from '#base/json.ts'
import { type ReadingInput, READINGS } from '#daemon/watch/readings.ts'
import { instantOf } from '#monitor/core/steady-clock.ts'
import { monStatusJson } from '#monitor/operator/status/mon-status.ts'
import type { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { writes } from '../slow/load.ts'

export const STAR = '01 02 03 12 13 23'

/** Cuts the links between the pairs of ranks in a text such as '01 02'. */
export const cut = (quorum: SimulatedQuorum, pairs: string): void => {
  for (const pair of pairs.split(' ')) quorum.cutPair(Number(pair[0]), Number(pair[1]))
}

/** Writes to one monitor for a while, and returns the longest latency. */
export const write = (quorum: SimulatedQuorum, index: number, forMs: number): number =>
  Math.max(...writes(quorum, index, { forMs, pauseMs: 700 }))

/** The leader and the members, as in 'c: abc'. */
export const describeQuorum = (quorum: SimulatedQuorum): string => {
  const leader = quorum.leader()
  return `${leader?.name ?? 'none'}: ${leader?.state.quorum.ranks.map((rank) => quorum.mon(rank).name).join('') ?? ''}`
}

/** Asserts that this quorum exists, and outlasts `run` without an election. */
export const assertStays = (quorum: SimulatedQuorum, expected: string, run: () => unknown): void => {
  assert.equal(describeQuorum(quorum), expected, quorum.describe())
  const epoch = quorum.leader()?.state.quorum.epoch
  run()
  assert.equal(quorum.leader()?.state.quorum.epoch, epoch, quorum.describe())
}

export const health = (quorum: SimulatedQuorum, index: number): string =>
  quorum.ask(index, { prefix: 'health', detail: 'detail' }).data

export const monStatus = (quorum: SimulatedQuorum, index: number): JsonRecord => {
  const mon = quorum.mon(index)
  return monStatusJson(mon.state, instantOf(mon.state.config, quorum.stampOf(mon)))
}

/** The samples of a metric that are not 0, each as its label and its value rounded up, as in 'c 1'. */
export const metric = (quorum: SimulatedQuorum, index: number, name: string): string => {
  const mon = quorum.mon(index)
  const clocks: ReadingInput['clocks'] = quorum.stampOf(mon)
  const reading = READINGS.find((one) => one.name === name) ?? assert.fail(`no metric ${name}`)
  // The cast is safe: the detector's readings use no other input.
  return reading
    .read({ state: mon.state, clocks } as ReadingInput)
    .flatMap(([value, labels = {}]) =>
      value === 0 ? [] : `${Object.values(labels).join()} ${Math.ceil(value)}`,
    )
    .join()
}
