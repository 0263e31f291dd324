import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { failDisk } from '#tools/sim/disk-failure.ts'
import { FaultRun } from '#tools/sim/fault-run.ts'
import type { Monitor } from '#tools/sim/system/monitor.ts'

/** The writes of one commit, and of an election with its recovery. */
const CASES = [
  ...[0, 1].map((goodWrites) => ({ goodWrites, isElecting: false })),
  ...[0, 1, 2, 3].map((goodWrites) => ({ goodWrites, isElecting: true })),
]

const started = (): Promise<FaultRun> =>
  new FaultRun({ simulation: { size: 3, seed: 1 }, faults: ['none'], requests: 1 }).begin()

/** The leader or a peon, once all monitors are in the quorum. */
const victimOf = async (run: FaultRun, isLeader: boolean): Promise<Monitor> => {
  await run.untilWhole()
  const victim = run.members.find((mon) => (mon === run.cluster.leader()) === isLeader)
  return expectDefined(victim, 'a victim')
}

describe('a quorum in which the k-th write or fsync of a monitor fails', function () {
  this.timeout(0) // Bounded by steps, however busy the machine is.

  it('satisfies every invariant, for each k and each role', async () => {
    const run = await started()
    for (const how of ['isFull', 'failsSyncs'] as const)
      for (const isLeader of [true, false])
        for (const failure of CASES) {
          const exited = await failDisk(run, await victimOf(run, isLeader), { how, ...failure })
          assert.match(exited ?? 'it runs on', /No space left on device|Input\/output error/)
        }
    await run.settle()
  })
})

describe('a quorum in which the k-th read of a monitor fails', function () {
  this.timeout(0) // Bounded by steps, however busy the machine is.

  it('satisfies every invariant when that monitor exits during a commit or an election', async () => {
    const run = await started()
    const { cluster } = run
    for (const isLeader of [true, false])
      for (const goodReads of [0, 1, 2, 4, 8, 16]) {
        const victim = await victimOf(run, isLeader)
        victim.disk.goodReads = goodReads
        for (let count = 0; victim.up; count++) {
          assert.ok(count < 100, 'it runs on')
          run.command(count % 4 === 3 ? { prefix: 'osd create' } : { prefix: 'log', logtext: ['x'] })
          if (count % 8 === 2) cluster.admin.at(victim).tell('quorum enter')
          await run.pass(500)
        }
        assert.match(victim.exited ?? '', /block checksum mismatch/)
        victim.disk.goodReads = Infinity
      }
    await run.settle()
  })
})
