/** Short runs of one fault each, for the limits and branches that the few seeds of random-fault.test.cpu.ts may not reach. */
import assert from 'node:assert/strict'
import { Random } from '#tools/harness/random.ts'
import type { Point } from '#tools/sim/coverage.ts'
import type { FaultName } from '#tools/sim/fault.ts'
import { runWithFaults, FaultRun } from '#tools/sim/fault-run.ts'
import { LARGE_OPTIONS } from '#tools/sim/large-writes.ts'
import { drawLimits } from '#tools/sim/limits.ts'
import { stretchSetup } from '#tools/sim/stretch-setup.ts'
import { type World, worldOf } from '#tools/sim/world.ts'

/** Seeds are tried until the points are reached, so a change of the code that shifts a run does not fail the test. */
const SEEDS_MAX = 12

const SCENARIOS: readonly (readonly [fault: FaultName, points: readonly Point[], more?: Partial<World>])[] = [
  ['tooLarge', ['a value is too large', "a client's frame is too large"]],
  ['burst', ['a batch is full']],
  ['missLargeWrites', ['a monitor lacks too many bytes to join']],
  ['stoppedReaders', ['the sockets together hold too many bytes']],
  ['overload', ['the window of forwarded requests is full', 'too many requests wait']],
  ['manyElections', ['the queue to a peer monitor is full']],
  ['stallCopy', ['a sync times out']],
  ['loseMajority', ['recover in stretch mode', 'recover asks for --accept-loss'], { setup: stretchSetup(3) }],
  ['loseAll', ['restore in stretch mode'], { setup: stretchSetup(3) }],
]

describe('a simulated cluster with small limits', function () {
  this.timeout(0) // Bounded by steps, however busy the machine is.

  for (const [fault, points, more] of SCENARIOS)
    it(`serves clients after the fault ${fault}`, async () => {
      let missing = points
      for (let seed = 1; missing.length > 0; seed++) {
        assert.ok(seed <= SEEDS_MAX, `never reached: ${missing.join(', ')}`)
        const limits = drawLimits(new Random(seed), 1)
        const simulation = {
          size: 3,
          seed,
          limits,
          options: { ...LARGE_OPTIONS, mon_sync_timeout: '2' },
        }
        const { cluster } = await runWithFaults({ simulation, faults: [fault], requests: 1, ...more }, 1)
        missing = missing.filter((point) => !cluster.coverage.reached.has(point))
      }
    })

  it('repeats its run exactly for the same seed', async () => {
    const stepsOf = async (seed: number): Promise<readonly string[]> => {
      const world = worldOf('large', seed)
      const run = new FaultRun(world)
      const steps: string[] = []
      run.watch({
        stepped: ({ name }, _, effects, event) =>
          steps.push(`${name} ${event.awakeMs} ${event._tag} ${effects.length}`),
      })
      await runWithFaults(world, 3, run)
      return steps
    }
    const first = await stepsOf(1)
    assert.ok(first.length > 1000)
    assert.deepEqual(await stepsOf(1), first)
  })
})
