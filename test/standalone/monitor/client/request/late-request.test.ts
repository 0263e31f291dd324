/**
 * A client whose monitor stops replying sends its request again to another monitor. The first copy may still be in flight
 * to the leader: it must not take effect after the client has written something else.
 */
import assert from 'node:assert/strict'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { variantIf } from '#tools/harness/variant.ts'

const SEEDS = [1, 2, 3, 4, 5]
const set = (val: string) => ({ prefix: 'config-key set', key: 'k', val })

const formed = (seed: number): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  quorum.wait(10_000)
  // This read gives the monitor a lease for the next second.
  quorum.ask(2, { prefix: 'config-key exists', key: 'k' })
  return quorum
}

/** A fault of a monitor while one of its clients waits. */
interface Fault {
  readonly title: string
  readonly mon: number
  readonly begin: (quorum: SimulatedQuorum) => void
  readonly end: (quorum: SimulatedQuorum) => void
}

const FAULTS: readonly Fault[] = [
  { title: 'a follower that is cut off', mon: 2, begin: (q) => q.partition(2), end: (q) => q.heal() },
  { title: 'a follower that stands still', mon: 2, begin: (q) => q.stop(2), end: (q) => q.resume(2) },
  { title: 'a leader that is cut off', mon: 0, begin: (q) => q.partition(0), end: (q) => q.heal() },
  { title: 'a leader that stands still', mon: 0, begin: (q) => q.stop(0), end: (q) => q.resume(0) },
  { title: 'a follower whose leader stands still', mon: 2, begin: (q) => q.stop(0), end: (q) => q.resume(0) },
  {
    title: 'a follower that its leader does not hear',
    mon: 2,
    begin: (q) => q.cutWire(2, 0),
    end: (q) => q.heal(),
  },
]

describe('an abandoned write', () => {
  for (const { title, mon, begin, end } of FAULTS)
    for (const seed of SEEDS)
      it(`to ${title} is not applied later, seed ${seed}${variantIf(seed > 1)}`, () => {
        const quorum = formed(seed)
        begin(quorum)
        const client = quorum.client(mon)
        client.command(set('old'))
        quorum.wait(3000)
        quorum.leave(client)
        for (const val of ['old', 'new']) assert.equal(quorum.ask(1, set(val)).code, 0)
        end(quorum)
        quorum.until(() => quorum.isQuorum(0, 1, 2))
        quorum.wait(1000)
        assert.equal(quorum.ask(1, { prefix: 'config-key get', key: 'k' }).data, 'new')
      })
})
