import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import type { MonitorState } from '../../../src/monitor/state.ts'
import { RecordedDisk } from '../../../src/replay/recorded-disk.ts'
import { snapshotOf, stateIn } from '../../../src/replay/snapshot.ts'
import { SimulatedQuorum } from '../../../tools/harness/simulated/simulated-quorum.ts'

describe('the state in a recording of an older version', () => {
  it('gets the fields that subscriptions and store copies have now', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
    quorum.startAll()
    quorum.wait(5000)
    const { state } = quorum.mon(0)
    const provider = { connection: 3, full: false, lastCommitted: 1n, lastKey: undefined, deadlineMs: 9 }
    const sync = { ...state.sync, providers: new Map([[7n, provider]]) }
    const older = { ...state, unsent: { to: {}, next: 5 }, sync } as unknown as MonitorState
    const read = stateIn(Buffer.concat([...snapshotOf(older, [])]), new RecordedDisk())
    assert.ok(E.isRight(read))
    const { next, behind, nextBehind } = read.right.unsent
    assert.deepEqual([next, behind.size, nextBehind], [5, 0, 0])
    assert.deepEqual(read.right.sync.providers.get(7n), {
      ...provider,
      newest: state.paxos.stored.lastCommitted,
    })
  })
})
