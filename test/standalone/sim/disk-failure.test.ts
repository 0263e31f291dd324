import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { failDisk } from '#tools/sim/disk-failure.ts'
import { FaultRun } from '#tools/sim/fault-run.ts'

/** The writes of one commit, and of an election with its recovery. */
const CASES = [
  ...[0, 1].map((goodWrites) => ({ goodWrites, isElecting: false })),
  ...[0, 1, 2, 3].map((goodWrites) => ({ goodWrites, isElecting: true })),
]

describe('a quorum in which the k-th write or fsync of a monitor fails', function () {
  this.timeout(0) // Bounded by steps, however busy the machine is.

  it('satisfies every invariant, for each k and each role', async () => {
    const run = await new FaultRun({
      simulation: { size: 3, seed: 1 },
      faults: ['none'],
      requests: 1,
    }).begin()
    for (const how of ['isFull', 'failsSyncs'] as const)
      for (const isLeader of [true, false])
        for (const failure of CASES) {
          await run.untilWhole()
          const victim = run.members.find((mon) => (mon === run.cluster.leader()) === isLeader)
          const exited = await failDisk(run, expectDefined(victim, 'a victim'), { how, ...failure })
          assert.match(exited ?? 'it runs on', /No space left on device|Input\/output error/)
        }
    await run.settle()
  })
})
