/** A simulated quorum with default options, and a client that writes to it. */
import assert from 'node:assert/strict'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import type { SimulationOptions } from '#tools/harness/simulated/simulation-options.ts'

export const newQuorum = (size: number, rest: Partial<SimulationOptions> = {}): SimulatedQuorum =>
  new SimulatedQuorum({ size, seed: 1, writeMsMax: Array.from({ length: size }, () => 1), ...rest })

export const isWhole = (quorum: SimulatedQuorum): boolean =>
  quorum.mons.every(({ state }) => state.quorum.ranks.length === quorum.mons.length) &&
  quorum.mons.every(
    ({ state }) => state.paxos.mode.endsWith('.active') || state.paxos.mode.endsWith('.updating'),
  )

/** Starts all monitors, and waits until the cluster is created and idle. */
export const settled = (quorum: SimulatedQuorum): SimulatedQuorum => {
  quorum.startAll()
  quorum.wait(40_000)
  quorum.until(() => isWhole(quorum), 5000)
  return quorum
}

/** Milliseconds until a command to this monitor has succeeded. */
export const commandMs = (quorum: SimulatedQuorum, index: number, fields: Record<string, string>): number => {
  const startMs = quorum.now
  assert.equal(quorum.ask(index, fields).code, 0)
  return quorum.now - startMs
}

interface Writing {
  readonly forMs: number
  readonly until?: () => boolean
  readonly pauseMs?: number
  readonly bytes?: number
}

/** Writes one value after another; returns how long each write has taken. */
export const writes = (
  quorum: SimulatedQuorum,
  index: number,
  { forMs, until = () => false, pauseMs = 100, bytes = 10 }: Writing,
): readonly number[] => {
  const client = quorum.client(index)
  const times: number[] = []
  for (const endMs = quorum.now + forMs; quorum.now < endMs && !until();) {
    const startMs = quorum.now
    client.received.length = 0
    const tid = client.commandText('{"prefix":"config-key set","key":"k"}', Buffer.alloc(bytes, times.length))
    quorum.until(() => client.replies(tid).length > 0, 60_000, 'the reply to a write')
    times.push(quorum.now - startMs)
    quorum.wait(pauseMs)
  }
  quorum.leave(client)
  return times
}

export const electionsDuring = (quorum: SimulatedQuorum, run: () => unknown): number => {
  const epoch = (): number => Math.max(...quorum.mons.map(({ state }) => state.election.epoch))
  const before = epoch()
  run()
  return Math.ceil((epoch() - before) / 2)
}
