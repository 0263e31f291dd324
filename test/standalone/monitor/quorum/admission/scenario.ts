/** Steps that the tests of admission share. */
import assert from 'node:assert/strict'
import { abstains } from '#monitor/quorum/admission/marker.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import type { SimulationOptions } from '#tools/harness/simulated/simulation-options.ts'

export const [A, B, C, D, E] = [0, 1, 2, 3, 4] as const

/** Few versions are kept and chunks are small, so that a full sync is soon needed and takes many steps. */
export const TRIMMING = {
  paxos_min: '5',
  paxos_trim_min: '3',
  paxos_max_join_drift: '4',
  mon_sync_max_payload_keys: '5',
}

/** Starts those of `members` that are down, and waits until they are the quorum and none abstains. */
export const form = (quorum: SimulatedQuorum, ...members: readonly number[]): SimulatedQuorum => {
  for (const index of members) if (!quorum.mon(index).up) quorum.start(index)
  quorum.until(
    () => quorum.isQuorum(...members) && members.every((index) => !abstains(quorum.mon(index).state)),
  )
  quorum.wait(2000)
  return quorum
}

export const founded = (founders: number, settings: Partial<SimulationOptions> = {}): SimulatedQuorum =>
  form(new SimulatedQuorum({ size: 5, founders, seed: 1, ...settings }), ...Array(founders).keys())

/** Writes the key `count` times, so that the earlier commits are fsynced. */
export const write = (quorum: SimulatedQuorum, index: number, val: string, count = 3): void => {
  for (let i = 0; i < count; i++)
    assert.equal(quorum.ask(index, { prefix: 'config-key set', key: 'k', val }).code, 0)
}

export const read = (quorum: SimulatedQuorum, index: number): string =>
  quorum.ask(index, { prefix: 'config-key get', key: 'k' }).data

export const assertNoQuorum = (quorum: SimulatedQuorum, ms = 60_000): void =>
  assert.equal(
    quorum.waitFor(() => quorum.leader()?.state.paxos.mode === 'leader.active', ms),
    false,
    quorum.describe(),
  )

export const linesWith = (quorum: SimulatedQuorum, text: string): readonly string[] =>
  quorum.log.filter((line) => line.includes(text))
