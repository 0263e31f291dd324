/** Steps that the tests of faulty links share. */
import assert from 'node:assert/strict'
import type { SimulatedQuorum } from '../../../../tools/harness/simulated/simulated-quorum.ts'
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
